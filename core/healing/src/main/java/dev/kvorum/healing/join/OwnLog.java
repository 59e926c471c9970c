package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.LogOutline;
import dev.kvorum.api.healingpb.TermRun;
import dev.kvorum.env.Disk;
import dev.kvorum.healing.log.LogOutlines;
import dev.kvorum.healing.log.TermsFile;
import dev.kvorum.member.bootstrap.Bootstrap;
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
import java.util.List;
import java.util.stream.Stream;

/// What a starting member's WAL and database say about that member.
///
/// @param removedIds includes removals that are committed and not applied yet
/// @param isOnlyVoter and no change of the members waits in the log
/// @param formerAddresses see [StaleList#read]
public record OwnLog(
    long clusterId, long memberId, LogOutline outline, boolean hasSnapshot, List<ClusterMember> members,
    List<Long> removedIds, boolean isOnlyVoter, List<List<String>> formerAddresses) {

  public static OwnLog of(Bootstrap boot, Disk disk, MemberConfig config) throws IOException {
    MemoryLog log = boot.log();
    MembershipView membership = boot.machine().membership().view();
    long applied = boot.machine().backend().committedIndex();
    List<Entry> changes =
        log.entries(log.firstIndex(), log.lastIndex() + 1, RaftConfig.UNLIMITED).stream()
            .filter(entry -> entry.index() > applied && entry.type() == EntryType.CONF_CHANGE)
            .toList();
    Stream<Long> removals =
        changes.stream()
            .filter(entry -> entry.index() <= boot.node().committed())
            .map(entry -> ConfChangeCodec.decodeV1(entry.data()))
            .filter(change -> change.type() == ConfChange.Type.REMOVE_NODE)
            .map(ConfChange.V1::nodeId);
    List<Long> voters = membership.voterIds();
    List<TermRun> earlier = new TermsFile(disk, config, boot.clusterId(), boot.memberId()).read();
    return new OwnLog(
        boot.clusterId(), boot.memberId(), LogOutlines.of(boot.node().log(), earlier, applied),
        boot.snapshotIndex() > 0, membership.members(),
        Stream.concat(membership.removedIds().stream(), removals).toList(),
        voters.equals(List.of(boot.memberId())) && changes.isEmpty(),
        new StaleList(disk, config).read(membership.members()));
  }

  public boolean isVoter() {
    return voters().stream().anyMatch(member -> member.id() == memberId);
  }

  List<ClusterMember> voters() {
    return members.stream().filter(member -> !member.isLearner()).toList();
  }

  long lastIndex() {
    return outline.getLastIndex();
  }

  /// No leader writes in the term of the founding, so a log that ends there has acknowledged nothing.
  boolean hasLeadersEntries() {
    return LogOutlines.lastTerm(outline) > Founding.TERM;
  }

  /// Whether another member has seen more of this log than there is. That shows a copy that keeps creation times.
  public boolean isRolledBack(Answers answers) {
    return answers.statuses()
        .anyMatch(status -> status.getClusterId() == clusterId && status.getCallerAppliedIndex() > lastIndex());
  }
}
