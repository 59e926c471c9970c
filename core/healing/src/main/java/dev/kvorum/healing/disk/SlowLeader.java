package dev.kvorum.healing.disk;

import dev.kvorum.api.healingpb.SyncQuery;
import dev.kvorum.api.healingpb.SyncStatus;
import dev.kvorum.env.Clock;
import dev.kvorum.env.GoDuration;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.HealthMonitor;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.consensus.RaftStatus;
import dev.kvorum.member.consensus.SyncTotals;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.membership.ClusterMember;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives leadership away when this member's disk is slow. Owned by the apply loop.
///
/// The leader asks the other voters for their sync times in each election timeout in which it has synced.
/// [SyncComparison] and [TransferBackoff] have the rules.
public final class SlowLeader {
  private static final Logger LOG = LoggerFactory.getLogger(SlowLeader.class);
  private static final PeerMethod<SyncQuery, SyncStatus> SYNCS =
      new PeerMethod<>("syncs", SyncQuery.parser(), SyncStatus.parser());

  private final MemberView local;
  private final MemberActions actions;
  private final HealthMonitor health;
  private final Clock clock;
  private final TransferBackoff backoff;
  private final Map<Long, Follower> followers = new HashMap<>();
  private final Set<Long> unanswered = new HashSet<>();
  private RaftStatus raftBefore;
  private SyncTotals syncsBefore = SyncTotals.NONE;
  private boolean hasAsked;

  /// @param canLead whether the follower was caught up and willing to lead at its last answer
  private record Follower(ClusterMember member, SyncComparison syncs, boolean canLead) {}

  public SlowLeader(MemberView local, MemberActions actions, HealthMonitor health) {
    this.local = local;
    this.actions = actions;
    this.health = health;
    this.clock = local.world().clock();
    this.backoff = new TransferBackoff(local.electionNanos());
    this.raftBefore = local.raft();
  }

  /// On the apply loop, whatever the options are.
  public void start() {
    local.answer(SYNCS, (query, reply) -> local.loop().execute(() -> reply.complete(status())));
    if (local.config().healing().selfHeal()) {
      check();
    }
  }

  private SyncStatus status() {
    SyncTotals syncs = local.storage().syncTotals();
    return SyncStatus.newBuilder()
        .setMemberId(local.memberId())
        .setSyncs(syncs.count())
        .setSyncNanos(syncs.nanos())
        .setSyncBytes(syncs.bytes())
        .setAppliedIndex(local.appliedIndex())
        .setIsStandingBy(local.isStandingBy())
        .setTransfers(backoff.count(clock.nanos()))
        .setTransferAgeNanos(backoff.ageNanos(clock.nanos()))
        .build();
  }

  private void check() {
    local.loop().schedule(local.electionNanos(), this::check);
    RaftStatus raft = local.raft();
    SyncTotals syncs = local.storage().syncTotals();
    if (raft.leader() && raft.term() == raftBefore.term() && mayCompare()) {
      if (hasAsked) {
        transferIfSlow();
      }
      hasAsked = syncs.count() > syncsBefore.count();
      if (hasAsked) {
        askVoters(raftBefore.committed());
      }
    } else {
      followers.clear();
    }
    raftBefore = raft;
    syncsBefore = syncs;
  }

  /// A defragmentation slows the disk only for a while, and the next leader would have one, too.
  private boolean mayCompare() {
    return health.now().allowsMaintenance() && !local.storage().isDefragmenting();
  }

  /// @param appliedMin the index that a caught-up follower has applied
  private void askVoters(long appliedMin) {
    List<ClusterMember> voters =
        local.state().membership().voters().stream()
            .filter(voter -> voter.id() != local.memberId() && !unanswered.contains(voter.id()))
            .toList();
    voters.forEach(voter -> unanswered.add(voter.id()));
    Survey.Call<SyncStatus> call =
        local.asking(SYNCS.question(SyncQuery.getDefaultInstance()), local.config().requestTimeoutNanos());
    Survey.take(voters, call, local.loop(), answer -> answered(answer, appliedMin), all -> {});
  }

  private void answered(Survey.Answer<SyncStatus> answer, long appliedMin) {
    ClusterMember voter = answer.member();
    unanswered.remove(voter.id());
    Follower before = followers.remove(voter.id());
    if (!(answer instanceof Survey.Given(var ignored, var status)) || status.getMemberId() != voter.id()) {
      return;
    }
    backoff.adopt(clock.nanos(), status.getTransfers(), status.getTransferAgeNanos());
    SyncTotals own = local.storage().syncTotals();
    SyncTotals other = new SyncTotals(status.getSyncs(), status.getSyncNanos(), status.getSyncBytes());
    SyncComparison syncs = before == null ? new SyncComparison(local.electionNanos(), own, other) : before.syncs();
    syncs.add(clock.nanos(), own, other);
    boolean canLead = status.getAppliedIndex() >= appliedMin && !status.getIsStandingBy();
    followers.put(voter.id(), new Follower(voter, syncs, canLead));
  }

  private void transferIfSlow() {
    if (!backoff.allows(clock.nanos())) {
      return;
    }
    ClusterHealth now = health.now();
    local.state().membership().voters().stream()
        .map(ClusterMember::id)
        .filter(id -> now.isHealthy(id) && !unanswered.contains(id))
        .map(followers::get)
        .filter(Objects::nonNull)
        .filter(follower -> follower.canLead() && follower.syncs().isLeaderSlow(clock.nanos()))
        .min(Comparator.comparingLong(follower -> follower.syncs().followerNanos()))
        .ifPresent(this::transferTo);
  }

  private void transferTo(Follower follower) {
    backoff.attempted(clock.nanos());
    followers.clear();
    String target = follower.member().describe();
    local.healingLog().report(
        HealingStep.SLOW_LEADER,
        "a sync of the WAL in " + describeDisk() + " takes " + duration(follower.syncs().leaderNanos()) + ", but "
            + duration(follower.syncs().followerNanos()) + " on " + target,
        "leadership goes to " + target + ", and does not move for this reason again within "
            + duration(backoff.pauseNanos()) + "; check the disk and the other programs that use it");
    actions.transferLeader(
        follower.member().id(),
        () -> {},
        why -> LOG.atWarn().addKeyValue("error", why.text()).log("leadership transfer failed"));
  }

  private String describeDisk() {
    Path directory = local.config().walDir();
    return directory + local.world().disk().device(directory).map(name -> " (device " + name + ")").orElse("");
  }

  private static String duration(long nanos) {
    return GoDuration.format(nanos - nanos % TimeUnit.MICROSECONDS.toNanos(1));
  }
}
