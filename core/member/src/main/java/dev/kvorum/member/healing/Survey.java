package dev.kvorum.member.healing;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.env.GoQuote;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the other members last said about themselves. Owned by the apply loop.
public final class Survey {
  public static final PeerMethod<StatusQuery, MemberStatus> STATUS =
      new PeerMethod<>("status", StatusQuery.parser(), MemberStatus.parser());

  private final MemberParts parts;
  private final Map<Long, MemberStatus> answers = new HashMap<>();
  private final Set<Long> etcdMembers = new HashSet<>();

  public Survey(MemberParts parts) {
    this.parts = parts;
  }

  /// Asks all members once in each election timeout from now on.
  public void start() {
    refresh(this::reportEtcdMembers);
    parts.loop().schedule(parts.electionNanos(), this::start);
  }

  /// Runs `then` when every other member has answered or failed to.
  public void refresh(Runnable then) {
    List<Long> others =
        parts.state().membership().members().stream()
            .map(ClusterMember::id)
            .filter(id -> id != parts.memberId())
            .toList();
    answers.keySet().retainAll(others);
    etcdMembers.retainAll(others);
    Gather.all(others, this::ask, then);
  }

  private void ask(long id, Runnable done) {
    StatusQuery query = StatusQuery.newBuilder().addAllCallerPeerUrls(parts.config().advertised().peer()).build();
    Consumer<MemberStatus> answered =
        status -> {
          answers.put(id, status);
          etcdMembers.remove(id);
          done.run();
        };
    Consumer<EtcdException> failed =
        why -> {
          answers.remove(id);
          if (why.code() == GrpcCode.UNIMPLEMENTED) {
            etcdMembers.add(id);
          }
          done.run();
        };
    long timeout = timeoutNanos(parts.config());
    parts.links().ask(id, STATUS.question(query), timeout, Reply.on(parts.loop(), answered, failed));
  }

  /// How long a member may take to tell its status, with a TLS handshake.
  public static long timeoutNanos(MemberConfig config) {
    return TimeUnit.SECONDS.toNanos(1) + config.raft().electionNanos();
  }

  private void reportEtcdMembers() {
    for (ClusterMember member : parts.state().membership().members()) {
      if (isEtcd(member.id())) {
        parts.log().reportState(
            HealingStep.DISABLED,
            describe(member) + " runs etcd, or a Kvorum without self-healing",
            "self-healing begins when all members support it");
      }
    }
  }

  /// The answer from the peer URL of member `id`, which another process may have given. Null if there was none.
  public @Nullable MemberStatus answerAt(long id) {
    return answers.get(id);
  }

  /// Whether the member is ready and knows of no damage. `id` may be this member's.
  public boolean isHealthy(long id) {
    if (id == parts.memberId()) {
      return parts.isReady().getAsBoolean() && !parts.damage().needsReplacement();
    }
    MemberStatus status = answers.get(id);
    return status != null
        && status.getClusterId() == parts.clusterId()
        && status.getMemberId() == id
        && status.getIsReady()
        && !status.getIsDamaged();
  }

  /// A member that is out of reach counts as what it was when it last answered.
  public boolean isEtcd(long id) {
    return etcdMembers.contains(id);
  }

  public boolean hasEtcdMember() {
    return !etcdMembers.isEmpty();
  }

  /// A member's name and ID, for messages.
  public static String describe(ClusterMember member) {
    String id = MemberIds.toHex(member.id());
    return member.isStarted() ? "member " + GoQuote.of(member.name()) + " (" + id + ")" : "member " + id;
  }
}
