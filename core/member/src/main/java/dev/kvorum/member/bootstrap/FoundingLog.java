package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Disk;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Founding;
import dev.kvorum.raft.HardState;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.membership.DowngradeInfo;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.wal.SnapStore;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalMetadata;
import dev.kvorum.wal.WalOptions;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The initial log of a member whose state comes from a restore: only the founding entries, committed and covered by a
/// snapshot. A member that starts empty writes these entries through Raft instead.
///
/// Source: etcd `etcdutl/snapshot/v3_snapshot.go`.
public record FoundingLog(Origin.Founder founder) {
  /// The last index of the log, to which the restored state belongs.
  public long index() {
    return founder.members().size();
  }

  public long term() {
    return Founding.TERM;
  }

  /// Whether a log is as a restore has left it. No leader writes an entry in the term of the founding.
  static boolean isWholeLog(WalSnapshot start, List<Entry> entriesAfter) {
    return start.term() == Founding.TERM && entriesAfter.isEmpty();
  }

  /// Writes the log and the snapshot's file, durable on return.
  ///
  /// @param walDir must not hold a log
  /// @param snapDir must exist
  public void write(Disk disk, Path walDir, Path snapDir) throws IOException {
    MembershipView members = new MembershipView(founder.members(), List.of(), null, DowngradeInfo.NONE);
    Snapshot snapshot = Memberships.snapshot(members, index(), term());
    WalMetadata identity = new WalMetadata(founder.memberId(), founder.clusterId());
    try (Wal wal = Wal.create(disk, walDir, identity, WalOptions.DEFAULT)) {
      List<Entry> entries = Founding.entries(founder.peers());
      wal.append(new HardState(term(), founder.members().getFirst().id(), index()), entries);
      new SnapStore(disk, snapDir).save(snapshot);
      wal.saveSnapshot(WalSnapshot.of(snapshot));
    }
  }
}
