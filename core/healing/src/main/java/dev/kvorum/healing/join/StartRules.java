package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides, before a member with data votes, whether that data is older than what the member has acknowledged. A pure
/// function.
///
/// @param isCopy whether the data directory is a copy
/// @param waitedNanos since the member first asked the others
record StartRules(MemberConfig config, OwnLog own, boolean isCopy, Answers answers, long waitedNanos) {
  /// In election timeouts.
  private static final int ELECTION_WAIT = 10;
  private static final Decision RESTORED =
      new Decision.Outdated("it is a restored snapshot, while the other members continue their cluster");

  sealed interface Decision {
    record Start(Startup.Check check) implements Decision {}

    /// The member asks again.
    ///
    /// @param obstacle null if the wait is part of an ordinary start
    record Wait(@Nullable Obstacle obstacle) implements Decision {}

    /// The data must not be used.
    record Outdated(String why) implements Decision {}
  }

  Decision decide() {
    Answers.Answer leader = answers.find(answer -> isLeaderOf(own.clusterId(), answer.status()));
    if (answers.etcdAmong(leader == null ? own.members() : Statuses.members(leader.status())) != null) {
      return new Decision.Start(Startup.Check.SETTLED);
    } else if (answers.atOwnUrl() != null && answers.atOwnUrl().getPhase() == MemberStatus.Phase.RUNNING) {
      return new Decision.Wait(Obstacles.otherProcess(config.advertised().peer()));
    }
    return leader == null ? withoutLeader() : withLeader(leader.status());
  }

  static boolean isLeaderOf(long clusterId, MemberStatus status) {
    return status.hasRecord() && status.getClusterId() == clusterId;
  }

  private Decision withLeader(MemberStatus leader) {
    LeaderRecord record = leader.getRecord();
    ClusterMember listed = Statuses.memberAt(Statuses.members(leader), config.advertised().peer());
    if (own.removedIds().contains(leader.getMemberId())) {
      // After `etcdutl recover`, the members that were removed can return and elect a leader of their own.
      return new Decision.Wait(Obstacles.removedLeader(answers.describe()));
    } else if (record.getIsRemoved()) {
      // Without a successor, an operator has removed the member. It starts, hears of that, and stops.
      return listed == null
          ? new Decision.Start(Startup.Check.SETTLED)
          : new Decision.Outdated("its member ID has been replaced by a newer one");
    } else if (record.getMatchIndex() > own.lastIndex()) {
      return new Decision.Outdated(
          "its log ends at entry " + own.lastIndex() + ", but this member has acknowledged entry "
              + record.getMatchIndex());
    } else if (own.isOnlyVoter()) {
      return new Decision.Outdated("it dates from a time when this member was the only voter");
    } else if (isCopy && !leader.getIsCopy() && own.term() < record.getTerm()) {
      return new Decision.Outdated("it is a copy from before the last election");
    } else if (own.hasSnapshot() && !own.hasLeadersEntries() && listed != null && !listed.clientUrls().isEmpty()) {
      return RESTORED; // a member that was restored together with the others has not published its client URLs yet
    }
    return new Decision.Start(Startup.Check.SETTLED);
  }

  private Decision withoutLeader() {
    if (answers.statuses().anyMatch(status -> status.hasRecord() && listsOwnUrl(status))) {
      return own.hasLeadersEntries() ? new Decision.Wait(Obstacles.otherCluster(answers.describe())) : RESTORED;
    } else if (canElect() && !hasWaited(ELECTION_WAIT)) {
      return new Decision.Wait(null);
    } else if (own.isOnlyVoter() && answers.clusterIds().stream().anyMatch(id -> id != own.clusterId())) {
      return new Decision.Wait(Obstacles.otherCluster(answers.describe()));
    } else if (own.isOnlyVoter() && (isCopy || !own.hasLeadersEntries()) && mayHearMore()) {
      return new Decision.Wait(null);
    } else if (isCopy && !areAllCopies()) {
      return new Decision.Wait(Obstacles.unconfirmedCopy(config, answers.describe()));
    }
    return new Decision.Start(isCopy ? Startup.Check.ALL_COPIES : Startup.Check.NO_LEADER);
  }

  private boolean hasWaited(int electionTimeouts) {
    return waitedNanos >= electionTimeouts * config.raft().electionNanos();
  }

  private boolean listsOwnUrl(MemberStatus status) {
    return Statuses.memberAt(Statuses.members(status), config.advertised().peer()) != null;
  }

  /// The only voter needs no other member to lead, so the others must have had time to call it.
  private boolean mayHearMore() {
    return !hasWaited(EntryRules.CALL_WAIT)
        || answers.find(a -> a.failure() == null && a.status().getPhase() == MemberStatus.Phase.OPENING) != null;
  }

  /// Whether the others have a leader that has not been asked yet, or can elect one without this member.
  private boolean canElect() {
    return answers.statuses()
        .filter(this::listsOwnUrl)
        .anyMatch(
            status -> {
              List<ClusterMember> voters = Statuses.members(status).stream().filter(m -> !m.isLearner()).toList();
              return voters.stream().filter(this::mayBeRunning).count() > voters.size() / 2;
            });
  }

  private boolean mayBeRunning(ClusterMember voter) {
    List<String> urls = voter.peerUrlsOrNone();
    boolean wasAsked = answers.find(answer -> !Collections.disjoint(answer.urls(), urls)) != null;
    return wasAsked
        ? answers.at(urls).getPhase() == MemberStatus.Phase.RUNNING
        : Collections.disjoint(urls, config.advertised().peer());
  }

  /// Listed members count too, because the copy may be older than their addition.
  private boolean areAllCopies() {
    return answers.statuses().allMatch(status -> status.getIsCopy() && !status.getIsReady());
  }
}
