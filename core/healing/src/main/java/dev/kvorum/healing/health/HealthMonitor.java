package dev.kvorum.healing.health;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.membership.ClusterMember;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Keeps what the other members last said about themselves. Owned by the apply loop.
public final class HealthMonitor {
  public static final PeerMethod<StatusQuery, MemberStatus> STATUS =
      new PeerMethod<>("status", StatusQuery.parser(), MemberStatus.parser());

  private final MemberView local;
  private final Map<Long, MemberStatus> statuses = new HashMap<>();
  private final Map<Long, LearnerKind> kinds = new HashMap<>();

  /// With the reason for which each counts as etcd.
  private final Map<Long, String> etcdMembers = new HashMap<>();

  private final Map<Long, Long> appliedIndexes = new ConcurrentHashMap<>();

  public HealthMonitor(MemberView local) {
    this.local = local;
  }

  /// Asks all members once in each election timeout from now on.
  public void start() {
    refresh(this::reportEtcdMembers);
    local.loop().schedule(local.electionNanos(), this::start);
  }

  public ClusterHealth now() {
    return new ClusterHealth(
        local.clusterId(), local.memberId(), local.isReady() && !local.needsReplacement(), local.state().membership(),
        Map.copyOf(statuses), Set.copyOf(etcdMembers.keySet()), Map.copyOf(kinds));
  }

  /// The highest applied index that member `id` has told this process, or 0. Its log was durable that far. Any thread.
  public long appliedIndexOf(long id) {
    return appliedIndexes.getOrDefault(id, 0L);
  }

  /// Runs `then` when every other member has answered or failed to.
  public void refresh(Consumer<ClusterHealth> then) {
    ask(local.state().membership().others(local.memberId()), then);
  }

  /// A learner that does not answer counts as what it was when it last answered.
  public void askIfReadReplica(long id, Consumer<Boolean> then) {
    ClusterMember member = local.state().membership().member(id);
    if (member == null || !member.isLearner()) {
      then.accept(false);
    } else {
      ask(List.of(member), now -> then.accept(now.kindOf(member) == LearnerKind.READ_REPLICA));
    }
  }

  private void ask(List<ClusterMember> members, Consumer<ClusterHealth> then) {
    List<Long> ids = local.state().membership().members().stream().map(ClusterMember::id).toList();
    kinds.keySet().retainAll(ids);
    statuses.keySet().retainAll(ids);
    etcdMembers.keySet().retainAll(ids);
    appliedIndexes.keySet().retainAll(ids);
    StatusQuery query = StatusQuery.newBuilder().addAllCallerPeerUrls(local.config().advertised().peer()).build();
    Survey.Call<MemberStatus> call = local.asking(STATUS.question(query), local.config().raft().questionTimeoutNanos());
    Survey.take(members, call, local.loop(), this::keep, all -> then.accept(now()));
  }

  private void keep(Survey.Answer<MemberStatus> answer) {
    long id = answer.member().id();
    switch (answer) {
      case Survey.Given<MemberStatus> given -> {
        statuses.put(id, given.value());
        kinds.put(id, LearnerKind.of(given.value()));
        etcdMembers.remove(id);
        if (given.value().getMemberId() == id && given.value().getClusterId() == local.clusterId()) {
          appliedIndexes.merge(id, given.value().getAppliedIndex(), Math::max);
        }
      }
      case Survey.Missing<MemberStatus> missing -> {
        statuses.remove(id);
        if (missing.runsEtcd()) {
          kinds.put(id, LearnerKind.PLAIN);
          boolean isBehindProxy = PeerMethods.isNotForwarded(missing.why());
          etcdMembers.put(
              id,
              isBehindProxy
                  ? "is behind a proxy that does not forward /kvorum/"
                  : "runs etcd, or a Kvorum without self-healing");
        }
      }
    }
  }

  private void reportEtcdMembers(ClusterHealth health) {
    for (ClusterMember member : health.membership().members()) {
      if (health.etcdMembers().contains(member.id())) {
        local.healingLog().reportState(
            HealingStep.DISABLED,
            member.describe() + " " + etcdMembers.get(member.id()),
            "self-healing begins when all members support it");
      }
    }
  }
}
