package dev.kvorum.member.healing.disk;

import dev.kvorum.api.healingpb.SyncQuery;
import dev.kvorum.api.healingpb.SyncStatus;
import dev.kvorum.env.Clock;
import dev.kvorum.env.GoDuration;
import dev.kvorum.member.consensus.RaftStatus;
import dev.kvorum.member.consensus.SyncTotals;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.state.membership.ClusterMember;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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

  private final MemberParts parts;
  private final Survey survey;
  private final Clock clock;
  private final TransferBackoff backoff;
  private final Map<Long, Follower> followers = new HashMap<>();
  private final Set<Long> unanswered = new HashSet<>();
  private RaftStatus raftBefore;
  private SyncTotals syncsBefore = SyncTotals.NONE;
  private boolean hasAsked;

  /// @param canLead whether the follower was caught up and willing to lead at its last answer
  private record Follower(ClusterMember member, SyncComparison syncs, boolean canLead) {}

  public SlowLeader(MemberParts parts, Survey survey) {
    this.parts = parts;
    this.survey = survey;
    this.clock = parts.world().clock();
    this.backoff = new TransferBackoff(parts.electionNanos());
    this.raftBefore = parts.raftLoop().status();
  }

  /// On the apply loop, whatever the options are.
  public void start() {
    parts.methods().answer(SYNCS, (query, reply) -> parts.loop().execute(() -> reply.complete(status())));
    if (parts.config().healing().selfHeal()) {
      check();
    }
  }

  private SyncStatus status() {
    SyncTotals syncs = parts.logLoop().syncTotals();
    return SyncStatus.newBuilder()
        .setMemberId(parts.memberId())
        .setSyncs(syncs.count())
        .setSyncNanos(syncs.nanos())
        .setSyncBytes(syncs.bytes())
        .setAppliedIndex(parts.applyLoop().appliedIndex())
        .setIsStandingBy(parts.raftLoop().isStandingBy())
        .setTransfers(backoff.count(clock.nanos()))
        .setTransferAgeNanos(backoff.ageNanos(clock.nanos()))
        .build();
  }

  private void check() {
    parts.loop().schedule(parts.electionNanos(), this::check);
    RaftStatus raft = parts.raftLoop().status();
    SyncTotals syncs = parts.logLoop().syncTotals();
    if (raft.leader() && raft.term() == raftBefore.term() && mayCompare()) {
      if (hasAsked) {
        transferIfSlow();
      }
      hasAsked = syncs.count() > syncsBefore.count();
      if (hasAsked) {
        parts.state().membership().voters().forEach(voter -> ask(voter, raftBefore.committed()));
      }
    } else {
      followers.clear();
    }
    raftBefore = raft;
    syncsBefore = syncs;
  }

  /// A defragmentation slows the disk only for a while, and the next leader would have one, too.
  private boolean mayCompare() {
    return survey.isHealthy(parts.memberId())
        && !survey.hasEtcdMember()
        && !parts.upkeep().defragmentation().isRunning();
  }

  /// @param appliedMin the index that a caught-up follower has applied
  private void ask(ClusterMember voter, long appliedMin) {
    long id = voter.id();
    if (id == parts.memberId() || !unanswered.add(id)) {
      return;
    }
    parts.ask(
        id,
        SYNCS,
        SyncQuery.getDefaultInstance(),
        status -> {
          unanswered.remove(id);
          answered(voter, status, appliedMin);
        },
        why -> {
          unanswered.remove(id);
          followers.remove(id);
        });
  }

  private void answered(ClusterMember voter, SyncStatus status, long appliedMin) {
    Follower before = followers.remove(voter.id());
    if (status.getMemberId() != voter.id()) {
      return;
    }
    backoff.adopt(clock.nanos(), status.getTransfers(), status.getTransferAgeNanos());
    SyncTotals own = parts.logLoop().syncTotals();
    SyncTotals other = new SyncTotals(status.getSyncs(), status.getSyncNanos(), status.getSyncBytes());
    SyncComparison syncs = before == null ? new SyncComparison(parts.electionNanos(), own, other) : before.syncs();
    syncs.add(clock.nanos(), own, other);
    boolean canLead = status.getAppliedIndex() >= appliedMin && !status.getIsStandingBy();
    followers.put(voter.id(), new Follower(voter, syncs, canLead));
  }

  private void transferIfSlow() {
    if (!backoff.allows(clock.nanos())) {
      return;
    }
    parts.state().membership().voters().stream()
        .map(ClusterMember::id)
        .filter(id -> survey.isHealthy(id) && !unanswered.contains(id))
        .map(followers::get)
        .filter(Objects::nonNull)
        .filter(follower -> follower.canLead() && follower.syncs().isLeaderSlow(clock.nanos()))
        .min(Comparator.comparingLong(follower -> follower.syncs().followerNanos()))
        .ifPresent(this::transferTo);
  }

  private void transferTo(Follower follower) {
    backoff.attempted(clock.nanos());
    followers.clear();
    String target = Survey.describe(follower.member());
    parts.log().report(
        HealingStep.SLOW_LEADER,
        "a sync of the WAL in " + describeDisk() + " takes " + duration(follower.syncs().leaderNanos()) + ", but "
            + duration(follower.syncs().followerNanos()) + " on " + target,
        "leadership goes to " + target + ", and does not move for this reason again within "
            + duration(backoff.pauseNanos()) + "; check the disk and the other programs that use it");
    parts.raftLoop().transferLeader(
        follower.member().id(),
        () -> {},
        why -> LOG.atWarn().addKeyValue("error", why.text()).log("leadership transfer failed"));
  }

  private String describeDisk() {
    Path directory = parts.config().walDir();
    return directory + parts.world().disk().device(directory).map(name -> " (device " + name + ")").orElse("");
  }

  private static String duration(long nanos) {
    return GoDuration.format(nanos - nanos % TimeUnit.MICROSECONDS.toNanos(1));
  }
}
