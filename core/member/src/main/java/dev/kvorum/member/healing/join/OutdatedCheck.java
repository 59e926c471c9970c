package dev.kvorum.member.healing.join;

import dev.kvorum.api.healingpb.LeaderRecord;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.DamagedDataException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.ConfChangeCodec;
import dev.kvorum.raft.Entry;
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

  /// Why the member may go on.
  enum Result {
    /// A leader has confirmed the directory, or self-healing is off.
    SETTLED,
    NO_LEADER,
    ALL_COPIES
  }

  /// Blocks while it is unsafe to go on.
  ///
  /// @throws DamagedDataException if the directory is outdated
  Result run() throws IOException {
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
      List<ClusterMember> members = leader == null ? membership().members() : Statuses.members(leader.status());
      if (answers.etcdAmong(members) != null) {
        return Result.SETTLED;
      } else if (answers.atOwnUrl() != null && answers.atOwnUrl().getPhase() == MemberStatus.Phase.RUNNING) {
        peers.waitBecause(Obstacles.otherProcess(config.advertised().peer()));
      } else if (leader != null && hasRemoved(leader.status().getMemberId())) {
        peers.waitBecause(Obstacles.removedLeader(answers.describe()));
      } else if (leader != null) {
        requireCurrent(leader.status(), isCopy);
        return Result.SETTLED;
      } else if (answers.statuses().anyMatch(status -> status.hasRecord() && listsOwnUrl(status))) {
        require(hasLeadersEntries(), RESTORED);
        peers.waitBecause(Obstacles.otherCluster(answers.describe()));
      } else if (canElect(answers) && !peers.hasWaited(ELECTION_WAIT)) {
        peers.pause();
      } else if (isOnlyVoter() && answers.clusterIds().stream().anyMatch(id -> id != boot.clusterId())) {
        peers.waitBecause(Obstacles.otherCluster(answers.describe()));
      } else if (isOnlyVoter() && (isCopy || !hasLeadersEntries()) && mayHearMore(answers)) {
        peers.pause();
      } else if (isCopy && !areAllCopies(answers)) {
        peers.waitBecause(Obstacles.unconfirmedCopy(config.memberDir(), answers.describe()));
      } else {
        return isCopy ? Result.ALL_COPIES : Result.NO_LEADER;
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
    return membership().voters().stream().map(ClusterMember::id).toList().equals(List.of(boot.memberId()))
        && unappliedChanges().isEmpty();
  }

  /// After `etcdutl recover`, the members that were removed can return and elect a leader of their own.
  private boolean hasRemoved(long id) throws IOException {
    return membership().isRemoved(id)
        || unappliedChanges().stream()
            .filter(entry -> entry.index() <= boot.node().committed())
            .map(entry -> ConfChangeCodec.decodeV1(entry.data()))
            .anyMatch(change -> change.type() == ConfChange.Type.REMOVE_NODE && change.nodeId() == id);
  }

  private List<Entry> unappliedChanges() throws IOException {
    MemoryLog log = boot.log();
    long applied = boot.machine().backend().committedIndex();
    return log.entries(log.firstIndex(), log.lastIndex() + 1, RaftConfig.UNLIMITED).stream()
        .filter(entry -> entry.index() > applied && entry.type() == EntryType.CONF_CHANGE)
        .toList();
  }

  /// The only voter needs no other member to lead, so the others must have had time to call it.
  private boolean mayHearMore(Answers answers) {
    return !peers.hasWaited(FoundingRule.CALL_WAIT)
        || answers.find(a -> a.failure() == null && a.status().getPhase() == MemberStatus.Phase.OPENING) != null;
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
