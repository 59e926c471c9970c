package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.healing.log.LogOutlines;
import dev.kvorum.member.bootstrap.Ownership;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides, before a member with data votes, whether that data is older than what the member has acknowledged. A pure
/// function.
///
/// @param isCopy whether the data directory is a copy, or was rolled back
/// @param answers the rules drop those of [outsiders][#isOutsider]
/// @param waitedNanos since the member first asked the others
/// @param completeNanos for how long [#haveAllToldTheirLogs] has been true
public record StartRules(
    MemberConfig config, OwnLog own, boolean isCopy, Answers answers, long waitedNanos, long completeNanos) {
  /// In election timeouts.
  private static final int ELECTION_WAIT = 10;
  private static final Decision RESTORED =
      new Decision.Outdated("it is a restored snapshot, while the other members continue their cluster");

  public sealed interface Decision {
    record Start(Startup.Check check) implements Decision {}

    /// The member asks again.
    ///
    /// @param obstacle null if the wait is part of an ordinary start
    record Wait(@Nullable Obstacle obstacle) implements Decision {}

    /// The data must not be used.
    record Outdated(String why) implements Decision {}

    /// The member was removed before it had a vote. See [StalledJoiners].
    record JoinAgain() implements Decision {}
  }

  public StartRules {
    answers = withoutOutsiders(config, own, answers);
  }

  private static Answers withoutOutsiders(MemberConfig config, OwnLog own, Answers answers) {
    return answers.without(answer -> isOutsider(config, own, answer));
  }

  /// Whether `answer` comes from a cluster that cannot compete with this member's. That is a read replica that a
  /// restore of the voters has left behind, or a listed machine that serves another cluster since its removal.
  public static boolean isOutsider(MemberConfig config, OwnLog own, Answers.Answer answer) {
    MemberStatus status = answer.status();
    boolean isOtherCluster = status.getClusterId() != 0 && status.getClusterId() != own.clusterId();
    if (isOtherCluster && status.getIsReadReplica()) {
      return !answer.isOf(own.voters());
    }
    // `--force-new-cluster` keeps the cluster ID.
    boolean hasParted = status.getRecord().getIsRemoved() && own.removedIds().contains(status.getMemberId());
    return (isOtherCluster || hasParted)
        && !answer.isOf(own.members())
        && !Statuses.mayList(status, config.advertised().peer());
  }

  public Decision decide() {
    Answers.Answer leader = answers.find(answer -> isLeaderOf(own.clusterId(), answer.status()));
    List<ClusterMember> members = leader == null ? own.members() : Statuses.members(leader.status());
    Answers.Answer etcd = answers.etcdAmong(members);
    if (Ownership.isOfOtherMember(config, own.memberId(), members) || runsElsewhere(members)) {
      return new Decision.Wait(Obstacles.otherOwner(Ownership.describe(config, own.memberId(), members)));
    } else if (etcd != null && !(isCopy && etcd.isBehindProxy())) {
      return new Decision.Start(Startup.Check.SETTLED);
    } else if (answers.atOwnUrl() != null && answers.atOwnUrl().getPhase() == MemberStatus.Phase.RUNNING) {
      return new Decision.Wait(Obstacles.otherProcess(config.advertised().peer()));
    }
    return leader == null ? withoutLeader() : withLeader(leader.status());
  }

  public static boolean isLeaderOf(long clusterId, MemberStatus status) {
    return status.hasRecord() && status.getClusterId() == clusterId;
  }

  /// Whether the owner of this directory runs at its own peer URL, which is not that of this process.
  private boolean runsElsewhere(List<ClusterMember> members) {
    return members.stream()
        .filter(member -> member.id() == own.memberId() && !Ownership.isAt(config, member))
        .map(member -> answers.at(member.peerUrlsOrNone()))
        .anyMatch(status -> status.getPhase() == MemberStatus.Phase.RUNNING && status.getMemberId() == own.memberId());
  }

  private Decision withLeader(MemberStatus leader) {
    LeaderRecord record = leader.getRecord();
    ClusterMember listed = Statuses.memberAt(Statuses.members(leader), config.advertised().peer());
    if (own.removedIds().contains(leader.getMemberId())) {
      // After `etcdutl recover`, the members that were removed can return and elect a leader of their own.
      return new Decision.Wait(Obstacles.removedLeader(answers.describe()));
    } else if (record.getIsRemoved() && listed == null && isCopy) {
      return new Decision.Wait(Obstacles.removedCopy()); // it has forgotten its votes, so it must send nothing
    } else if (record.getIsRemoved() && listed == null && wasJoining()) {
      return new Decision.JoinAgain();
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
    } else if (isCopy && !leader.getIsCopy() && own.outline().getTerm() < record.getTerm()) {
      return new Decision.Outdated("it is a copy from before the last election");
    } else if (own.hasSnapshot() && !own.hasLeadersEntries() && listed != null && !listed.clientUrls().isEmpty()) {
      return RESTORED; // a member that was restored together with the others has not published its client URLs yet
    }
    String conflict = leader.hasLog() ? LogOutlines.conflict(own.outline(), leader.getLog()) : null;
    return conflict == null
        ? new Decision.Start(Startup.Check.SETTLED)
        : new Decision.Outdated("the leader continues another history, from older copies of the volumes: " + conflict);
  }

  /// A member that has logged its own removal was within reach, so an operator has removed it.
  private boolean wasJoining() {
    return config.healing().selfHeal()
        && !config.cluster().isReadReplica()
        && !own.isVoter()
        && !own.removedIds().contains(own.memberId());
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
    } else if (isCopy && !mayVoteWithCopy()) {
      return new Decision.Wait(Obstacles.unconfirmedCopy(config, answers.describe()));
    }
    return new Decision.Start(isCopy && areAllCopies() ? Startup.Check.ALL_COPIES : Startup.Check.NO_LEADER);
  }

  private boolean hasWaited(int electionTimeouts) {
    return waitedNanos >= electionTimeouts * config.raft().electionNanos();
  }

  private boolean listsOwnUrl(MemberStatus status) {
    return Statuses.lists(status, config.advertised().peer());
  }

  /// The only voter needs no other member to lead, so the others must have had time to call it.
  private boolean mayHearMore() {
    return !hasWaited(EntryRules.CALL_WAIT)
        || answers.find(a -> a.failure() == null && a.status().getPhase() == MemberStatus.Phase.OPENING) != null;
  }

  /// Whether the others have a leader that has not been asked yet, or can elect one without this member.
  private boolean canElect() {
    return answers.statuses()
        .filter(status -> listsOwnUrl(status) || isOfOwnCluster(status))
        .anyMatch(
            status -> {
              List<ClusterMember> voters = Statuses.members(status).stream().filter(m -> !m.isLearner()).toList();
              return voters.stream().filter(this::mayBeRunning).count() > voters.size() / 2;
            });
  }

  /// Also true for a member that has removed this one. `--force-new-cluster` keeps the cluster ID and removes the rest.
  private boolean isOfOwnCluster(MemberStatus status) {
    return status.getClusterId() == own.clusterId() && !own.removedIds().contains(status.getMemberId());
  }

  private boolean mayBeRunning(ClusterMember voter) {
    List<String> urls = voter.peerUrlsOrNone();
    boolean wasAsked = answers.find(answer -> !Collections.disjoint(answer.urls(), urls)) != null;
    return wasAsked
        ? answers.at(urls).getPhase() == MemberStatus.Phase.RUNNING
        : Collections.disjoint(urls, config.advertised().peer());
  }

  /// Listed members count too, because a copy may be older than their addition. An older Kvorum tells no log.
  public static boolean haveAllToldTheirLogs(MemberConfig config, OwnLog own, Answers answers) {
    return counted(own, withoutOutsiders(config, own, answers)).statuses()
        .allMatch(status -> status.getClusterId() == own.clusterId() && (status.hasLog() || status.getIsCopy()));
  }

  /// Only so many copies start that they are a quorum with the other members, the newest first. An election then
  /// needs every vote, so the newest log of all wins. Among copies alone, any log may win after a while, because the
  /// newest may list members that no other copy knows.
  private boolean mayVoteWithCopy() {
    if (config.cluster().isReadReplica() || !haveAllToldTheirLogs(config, own, answers)) {
      return false;
    }
    boolean isNeeded = counted().statuses().filter(this::startsFirst).count() <= own.voters().size() / 2;
    return areAllCopies()
        ? isNeeded || completeNanos >= ELECTION_WAIT * config.raft().electionNanos()
        : isNeeded && areAllVoters();
  }

  private boolean startsFirst(MemberStatus other) {
    if (isReplaced(other)) {
      return false;
    } else if (!other.getIsCopy() || other.getPhase() == MemberStatus.Phase.RUNNING) {
      return true;
    }
    int age = LogOutlines.compareAge(other.getLog(), own.outline());
    return age > 0 || (age == 0 && other.getMemberId() < own.memberId());
  }

  /// Whether the volume of `other` is older than the replacement of its member. Such a member has no vote.
  private boolean isReplaced(MemberStatus other) {
    long id = other.getMemberId();
    return own.removedIds().contains(id) && own.members().stream().noneMatch(member -> member.id() == id);
  }

  private boolean areAllCopies() {
    return counted().statuses().allMatch(status -> status.getIsCopy() && !status.getIsReady());
  }

  /// Whether exactly the members of this log, or their predecessors, have answered, and all of these members vote.
  /// Read replicas are left out.
  private boolean areAllVoters() {
    List<ClusterMember> members =
        own.members().stream()
            .filter(member -> !member.isLearner() || !answers.at(member.peerUrlsOrNone()).getIsReadReplica())
            .toList();
    return members.size() == counted().others().size() + 1
        && members.stream().allMatch(member -> !member.isLearner() && isAccountedFor(member));
  }

  private Answers counted() {
    return counted(own, answers);
  }

  /// The answers that count towards a quorum of copies.
  ///
  /// A silent address of a former member may have joined again since the copy was made. It is left out only if all
  /// voters are copies and outnumber such addresses, so that no majority can have newer data.
  private static Answers counted(OwnLog own, Answers answers) {
    Answers all = answers.withoutReadReplicas(own.members()).without(answer -> isVacant(own, answer));
    Answers present = all.without(answer -> answer.failure() != null && own.formerAddresses().contains(answer.urls()));
    int silent = all.others().size() - present.others().size();
    return silent < own.voters().size() && present.statuses().allMatch(MemberStatus::getIsCopy) ? present : all;
  }

  /// Whether `answer` shows that no other member is at its address. The process there is empty or removed, or the only
  /// voter has moved away from there.
  private static boolean isVacant(OwnLog own, Answers.Answer answer) {
    if (own.isOnlyVoter() && answer.isOf(own.voters())) {
      return answer.failure() != null && !answer.isEtcd();
    }
    MemberStatus status = answer.status();
    boolean isEmpty = status.getPhase() == MemberStatus.Phase.CANDIDATE && !status.getIsDamaged();
    boolean isRemoved = status.getClusterId() == own.clusterId() && own.removedIds().contains(status.getMemberId());
    return own.isVoter() && !answer.isOf(own.members()) && (isEmpty || isRemoved);
  }

  private boolean isAccountedFor(ClusterMember member) {
    MemberStatus status = answers.at(member.peerUrlsOrNone());
    return member.id() == own.memberId() || status.getMemberId() == member.id() || isReplaced(status);
  }
}
