package dev.kvorum.member.healing.join;

import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.DamagedDataException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.Founding;
import dev.kvorum.raft.MemoryLog;
import dev.kvorum.raft.RaftConfig;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.io.IOException;
import java.util.Collections;
import java.util.List;

/// Finds out, before a member votes, whether its data directory is older than what the member has acknowledged.
record OutdatedCheck(MemberConfig config, StartupPeers peers, CopyMarker marker, Bootstrap boot) {
  /// In election timeouts.
  private static final int ELECTION_WAIT = 10;
  private static final String RESTORED = "it is a restored snapshot, while the other members continue their cluster";

  /// Blocks while it is unsafe to go on.
  ///
  /// @return whether the member goes on with a copy, because all members do
  /// @throws DamagedDataException if the directory is outdated
  boolean run() throws IOException {
    membership().members().forEach(member -> peers.learn(member.peerUrlsOrNone()));
    while (true) {
      boolean isCopy = marker.isCopy();
      peers.announce(
          Statuses.of(config, MemberStatus.Phase.CHECKING)
              .setClusterId(boot.clusterId())
              .setMemberId(boot.memberId())
              .setIsCopy(isCopy));
      Answers answers = peers.askAll(this::isOwnLeader);
      Answers.Answer leader = answers.find(answer -> isOwnLeader(answer.status()));
      if (answers.find(Answers.Answer::isEtcd) != null) {
        return false;
      } else if (answers.atOwnUrl() != null && answers.atOwnUrl().getPhase() == MemberStatus.Phase.RUNNING) {
        peers.waitBecause(Obstacles.otherProcess(config.advertised().peer()));
      } else if (leader != null) {
        requireCurrent(leader.status(), isCopy);
        return false;
      } else if (answers.statuses().anyMatch(status -> status.hasRecord() && listsOwnUrl(status))) {
        require(hasLeadersEntries(), RESTORED);
        peers.waitBecause(Obstacles.otherCluster(answers.describe()));
      } else if (canElect(answers) && !peers.hasWaited(ELECTION_WAIT)) {
        peers.pause();
      } else if (isCopy && !areAllCopies(answers)) {
        peers.waitBecause(Obstacles.unconfirmedCopy(config.memberDir(), answers.describe()));
      } else {
        return isCopy;
      }
    }
  }

  private void requireCurrent(MemberStatus leader, boolean isCopy) throws IOException {
    LeaderRecord record = leader.getRecord();
    if (record.getIsRemoved()) {
      // Without a successor, an operator has removed the member. It starts, hears of that, and stops.
      require(!listsOwnUrl(leader), "its member ID has been replaced by a newer one");
      return;
    }
    long lastIndex = boot.node().lastIndex();
    require(
        record.getMatchIndex() <= lastIndex,
        "its log ends at entry " + lastIndex + ", but this member has acknowledged entry " + record.getMatchIndex());
    require(!isOnlyVoter(), "it dates from a time when this member was the only voter");
    require(
        !isCopy || leader.getIsCopy() || boot.node().term() >= record.getTerm(),
        "it is a copy from before the last election");
    // A member that was restored together with the others has not published its client URLs yet.
    ClusterMember own = Statuses.memberAt(Statuses.members(leader), config.advertised().peer());
    require(boot.snapshotIndex() == 0 || hasLeadersEntries() || own == null || own.clientUrls().isEmpty(), RESTORED);
  }

  private static void require(boolean isCurrent, String otherwise) throws DamagedDataException {
    if (!isCurrent) {
      throw new DamagedDataException("the data directory is outdated: " + otherwise);
    }
  }

  private boolean isOwnLeader(MemberStatus status) {
    return status.hasRecord() && status.getClusterId() == boot.clusterId();
  }

  private boolean listsOwnUrl(MemberStatus status) {
    return Statuses.memberAt(Statuses.members(status), config.advertised().peer()) != null;
  }

  /// No leader writes in the term of the founding, so a log that ends there has acknowledged nothing.
  private boolean hasLeadersEntries() {
    return boot.log().term(boot.log().lastIndex()) > Founding.TERM;
  }

  private boolean isOnlyVoter() throws IOException {
    MemoryLog log = boot.log();
    long applied = boot.machine().backend().committedIndex();
    return membership().voters().stream().map(ClusterMember::id).toList().equals(List.of(boot.memberId()))
        && log.entries(log.firstIndex(), log.lastIndex() + 1, RaftConfig.UNLIMITED).stream()
            .allMatch(entry -> entry.index() <= applied || entry.type() == EntryType.NORMAL);
  }

  /// Whether the others have a leader that has not been asked yet, or can elect one without this member.
  private boolean canElect(Answers answers) {
    return answers.statuses()
        .filter(this::listsOwnUrl)
        .anyMatch(
            status -> {
              List<ClusterMember> voters = Statuses.members(status).stream().filter(m -> !m.isLearner()).toList();
              return voters.stream().filter(voter -> mayBeRunning(voter, answers)).count() > voters.size() / 2;
            });
  }

  private boolean mayBeRunning(ClusterMember voter, Answers answers) {
    List<String> urls = voter.peerUrlsOrNone();
    boolean wasAsked = answers.find(answer -> !Collections.disjoint(answer.urls(), urls)) != null;
    return wasAsked
        ? answers.at(urls).getPhase() == MemberStatus.Phase.RUNNING
        : Collections.disjoint(urls, config.advertised().peer());
  }

  /// Listed members count too, because the copy may be older than their addition.
  private boolean areAllCopies(Answers answers) {
    return answers.statuses().allMatch(status -> status.getIsCopy() && !status.getIsReady());
  }

  private MembershipView membership() {
    return boot.machine().membership().view();
  }
}
