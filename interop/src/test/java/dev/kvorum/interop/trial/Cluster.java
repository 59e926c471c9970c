package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.ClusterGrpc;
import dev.kvorum.api.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import dev.kvorum.api.etcdserverpb.DowngradeRequest;
import dev.kvorum.api.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.HashKVResponse;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.Member;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.client.Memory.KeyHash;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The members of one cluster, and what an operator does to it. Closing it ends their processes.
public final class Cluster implements AutoCloseable {
  /// The strict check of a change wants everybody connected for 5 s, and a new member has to come up first.
  private static final Duration RECONFIGURATION = Duration.ofSeconds(90);

  private final Path directory;
  private final List<String> flags;
  private final IntFunction<Host> hosts;
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private int made;

  /// A cluster without members yet.
  ///
  /// @param directory for what they keep
  /// @param flags of all members
  /// @param hosts where each lives, by its number
  Cluster(Path directory, List<String> flags, IntFunction<Host> hosts) {
    this.directory = directory;
    this.flags = flags;
    this.hosts = hosts;
    Runtime.getRuntime().addShutdownHook(new Thread(() -> nodes.forEach(Node::kill)));
  }

  /// A cluster on this machine's loopback address, serving.
  public static Cluster start(Path directory, List<Program> programs, String... flags) {
    Cluster cluster = new Cluster(directory, List.of(flags), _ -> Host.LOOPBACK);
    try {
      cluster.found(programs);
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
    return cluster;
  }

  private void found(List<Program> programs) {
    found(programs, _ -> {});
  }

  /// Starts a new cluster of as many members as there are programs, and waits until it serves.
  ///
  /// @param prepare what is to be done for each before it is started
  void found(List<Program> programs, Consumer<Node> prepare) {
    programs.forEach(program -> nodes.add(next(program)));
    nodes.forEach(prepare);
    for (Node node : nodes) {
      configure(node, "new");
      node.start();
    }
    nodes.forEach(Node::awaitReady);
  }

  /// A member that is not one yet.
  Node next(Program program) {
    int number = made++;
    return new Node("m" + number, program, hosts.apply(number), directory.resolve("m" + number));
  }

  private void configure(Node node, String state) {
    List<String> all = new ArrayList<>(flags);
    all.add("--initial-cluster=" + initialCluster());
    all.add("--initial-cluster-state=" + state);
    node.configure(all);
  }

  /// All members, as the flag of that name wants them.
  String initialCluster() {
    return nodes.stream().map(node -> node.name() + "=" + node.peerUrl()).collect(Collectors.joining(","));
  }

  public List<Node> nodes() {
    return nodes;
  }

  /// Those that can be asked.
  public List<Node> up() {
    return nodes.stream().filter(Node::isUp).toList();
  }

  /// Who leads, by the newest term that anybody knows of; null while nobody does.
  @Nullable Node leaderNow() {
    Node leader = null;
    long newest = 0;
    for (Node node : nodes) {
      StatusResponse status = node.status();
      if (status != null && status.getLeader() == node.id() && status.getRaftTerm() > newest) {
        leader = node;
        newest = status.getRaftTerm();
      }
    }
    return leader;
  }

  /// Waits until somebody leads.
  public Node leader() {
    Node[] found = new Node[1];
    Patience.until(
        "somebody leads",
        Patience.LONG,
        () -> {
          Node leader = leaderNow();
          if (leader != null) {
            found[0] = leader;
          }
          return leader != null;
        });
    return found[0];
  }

  /// Hands the lead to `node`.
  void lead(Node node) {
    MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(node.id()).build();
    insist(
        node + " leads",
        () ->
            MaintenanceGrpc.newBlockingStub(leader().channel())
                .withDeadlineAfter(5, TimeUnit.SECONDS)
                .moveLeader(request),
        () -> node.equals(leaderNow()));
  }

  /// Adds a member on an empty directory, starts it, and waits until it serves.
  Node add(Program program, boolean isLearner) {
    Node node = next(program);
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addPeerURLs(node.peerUrl()).setIsLearner(isLearner).build();
    change(
        node + " is added",
        stub -> stub.memberAdd(request),
        members -> members.stream().anyMatch(member -> member.getPeerURLsList().contains(node.peerUrl())));
    nodes.add(node);
    configure(node, "existing");
    node.start();
    node.awaitReady();
    return node;
  }

  void promote(Node learner) {
    change(
        learner + " is promoted",
        stub -> stub.memberPromote(MemberPromoteRequest.newBuilder().setID(learner.id()).build()),
        members -> members.stream().anyMatch(member -> member.getID() == learner.id() && !member.getIsLearner()));
  }

  /// Removes a member. What becomes of its process is for the caller to see.
  void remove(Node node) {
    nodes.remove(node); // nobody asks it any more
    change(
        node + " is removed",
        stub -> stub.memberRemove(MemberRemoveRequest.newBuilder().setID(node.id()).build()),
        members -> members.stream().noneMatch(member -> member.getID() == node.id()));
  }

  /// Validates, enables or cancels a downgrade to `version`.
  void downgrade(DowngradeAction action, String version) {
    DowngradeRequest request = DowngradeRequest.newBuilder().setAction(action).setVersion(version).build();
    insist(
        "downgrade " + action,
        () ->
            MaintenanceGrpc.newBlockingStub(anyUp().channel())
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .downgrade(request),
        () -> {
          StatusResponse status = anyUp().status();
          return status != null && status.getDowngradeInfo().getEnabled() == (action != DowngradeAction.CANCEL);
        });
  }

  private void change(String what, Function<ClusterBlockingStub, Object> ask, Predicate<List<Member>> isDone) {
    // of any member, and not linearizably: the change may have left too few for a quorum until the new member comes
    MemberListRequest list = MemberListRequest.getDefaultInstance();
    insist(
        what,
        () -> ask.apply(operator(anyUp())),
        () -> isDone.test(operator(anyUp()).memberList(list).getMembersList()));
  }

  private Node anyUp() {
    return up().getFirst();
  }

  /// To ask `node` as an operator does.
  static ClusterBlockingStub operator(Node node) {
    return ClusterGrpc.newBlockingStub(node.channel()).withDeadlineAfter(10, TimeUnit.SECONDS);
  }

  /// Asks again and again, until the answer is no error, or it turns out that it was done for all that.
  private static void insist(String what, Supplier<Object> ask, Patience.Look isDone) {
    String[] last = {"nothing"};
    try {
      Patience.until(
          what,
          RECONFIGURATION,
          () -> {
            try {
              var _ = ask.get();
              return true;
            } catch (StatusRuntimeException e) {
              last[0] = e.getMessage();
            }
            Patience.pause(200_000_000);
            try {
              return isDone.isSo();
            } catch (StatusRuntimeException e) {
              return false;
            }
          });
    } catch (Finding.Found e) {
      throw new Finding.Found("changes", e.getMessage() + "; the last answer: " + last[0]);
    }
  }

  /// What each member's keys hash to at `revision`, once it has come that far.
  ///
  /// @throws Finding.Found when that is not the same
  List<KeyHash> hashes(long revision) {
    List<KeyHash> hashes = nodes.stream().map(node -> hash(node, revision)).toList();
    if (hashes.stream().mapToInt(KeyHash::hash).distinct().count() > 1) {
      throw new Finding.Found("members agree", "they hash their keys to " + hashes);
    }
    return hashes;
  }

  private static KeyHash hash(Node node, long revision) {
    HashKVRequest request = HashKVRequest.newBuilder().setRevision(revision).build();
    List<HashKVResponse> told = new ArrayList<>();
    insist(
        node + " tells its hash at revision " + revision,
        () ->
            told.add(
                MaintenanceGrpc.newBlockingStub(node.channel())
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .hashKV(request)),
        () -> false);
    HashKVResponse hash = told.getFirst();
    return new KeyHash(node.toString(), hash.getHashRevision(), hash.getCompactRevision(), hash.getHash());
  }

  @Override
  public void close() {
    nodes.forEach(Node::close);
  }
}
