package dev.kvorum.sim.client;

import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Sends an operator's requests to change the members, each to a random running member. Call it on a strand.
public final class MemberOperator {
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  private final Cluster cluster;
  private final SplittableRandom random;
  private final Caller caller;

  public MemberOperator(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    this.caller = new Caller(cluster, random.split(), "operator");
  }

  /// A linearizable list, or null without an answer.
  public @Nullable List<ClusterMember> list() {
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return ReconfigClient.members(
        ask(cluster.anyUp(random), (member, from, reply) -> member.cluster().memberList(request, from, reply)));
  }

  public void add(Node machine, boolean isLearner) {
    List<String> urls = Node.urls(machine.name());
    MemberAddRequest request = MemberAddRequest.newBuilder().addAllPeerURLs(urls).setIsLearner(isLearner).build();
    Node node = cluster.anyUp(random);
    ask(
        node,
        (member, from, reply) -> {
          long seconds = Objects.requireNonNull(node).clock().wallMillis() / 1_000;
          cluster.ledger().addedByOperator(MemberIds.ofAddition(urls, seconds)); // the answer may be lost
          member.cluster().memberAdd(request, from, reply);
        });
  }

  public void promote(long id) {
    MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(id).build();
    ask(cluster.anyUp(random), (member, from, reply) -> member.cluster().memberPromote(request, from, reply));
  }

  public void remove(long id) {
    cluster.ledger().removedByOperator(id);
    MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
    ask(cluster.anyUp(random), (member, from, reply) -> member.cluster().memberRemove(request, from, reply));
  }

  private Heard ask(@Nullable Node node, Caller.Question question) {
    return node == null ? Heard.NOT_ASKED : caller.ask(node, TIMEOUT_NANOS, question);
  }
}
