package dev.kvorum.member.bootstrap;

import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.ConfChangeCodec;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.wal.WalOpening;
import dev.kvorum.wal.WalSnapshot;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Checks that a db and a WAL belong to the same member. It runs before the WAL is repaired, while the bytes after a
/// damaged record still exist.
///
/// @param db its file
/// @param applied the db's last entry
/// @param members as of that entry
record DbBesideLog(Path db, long applied, MembershipView members) {

  /// @param start where `log` was read from
  /// @throws StartupException on a mismatch. No flag overrides this, because a start would mix two members' states.
  void requireOneMember(Path walDir, WalSnapshot start, WalOpening log) throws StartupException {
    requireSameCluster(walDir, start, log);
    long last = log.entries().isEmpty() ? start.index() : log.entries().getLast().index();
    if (applied > last) {
      throw new DamagedDataException(
          "database file (%s index %d) does not match with log (last index %d): the log ends at offset %d of %s%s"
              .formatted(db, applied, last, log.endOffset(), log.lastSegment(), remedy()));
    }
  }

  /// The missing entries may have been acknowledged. This member must not vote with its shorter log, or a member
  /// without those entries could be elected.
  private String remedy() {
    return members.members().size() > 1
        ? "; if the other members have a quorum, they have what is missing: remove this one from the cluster, and add"
            + " it again with an empty directory. Otherwise keep the directory. If it has the last copy of the data,"
            + " restore its database with `etcdutl snapshot restore --skip-hash-check`"
        : "";
  }

  /// A db stores no member ID, but it lists the current and removed members. A joining member may not have applied its
  /// own addition yet. In that case the db's members are compared with those that the log added.
  private void requireSameCluster(Path walDir, WalSnapshot start, WalOpening log) throws StartupException {
    long self = log.metadata().nodeId();
    if (members.members().isEmpty() || members.member(self) != null || members.isRemoved(self)) {
      return;
    }
    Set<Long> added = addedByLog(start, log);
    boolean shared = members.members().stream().anyMatch(member -> added.contains(member.id()));
    if (added.contains(self) || !added.isEmpty() && !shared) {
      throw new DamagedDataException(
          "database file (%s) is of another cluster than the log in %s: its members %s do not include %s of cluster %s"
              .formatted(
                  db,
                  walDir,
                  members.members().stream().map(ClusterMember::id).map(MemberIds::toHex).collect(Collectors.toList()),
                  MemberIds.toHex(self),
                  MemberIds.toHex(log.metadata().clusterId())));
    }
  }

  /// The members that were added up to entry `applied`, as far back as the log goes.
  private Set<Long> addedByLog(WalSnapshot start, WalOpening log) {
    Set<Long> added = new TreeSet<>(start.confState().voters());
    added.addAll(start.confState().learners());
    for (Entry entry : log.entries()) {
      if (entry.index() <= applied && entry.type() == EntryType.CONF_CHANGE) {
        ConfChange.V1 change = ConfChangeCodec.decodeV1(entry.data());
        if (change.type() == ConfChange.Type.ADD_NODE || change.type() == ConfChange.Type.ADD_LEARNER_NODE) {
          added.add(change.nodeId());
        }
      }
    }
    return added;
  }
}
