package dev.kvorum.member.bootstrap;

import dev.kvorum.member.apply.Memberships;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.HardState;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.wal.SnapStore;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.util.List;

/// Takes a Raft snapshot before a start. A start holds all entries after the last snapshot in memory, and etcd lets
/// 10,000 of them pass, whatever their size.
final class StartSnapshot {
  /// The log may take this part of the memory that a start has for loading.
  private static final int LOG_PARTS = 8;

  private StartSnapshot() {}

  /// Whether the log is too large, and the database has applied some of it.
  static boolean isDue(MemberConfig config, StateMachine machine, WalReading.Start log) throws IOException {
    long bytesMax = Math.min(config.log().loadedBytesMax(), config.backend().heapBytesMax() / LOG_PARTS);
    return log.entryBytes() > bytesMax && log.snapshot().index() < machine.backend().committedIndex();
  }

  /// Records a snapshot at the database's index, in the order of a running member.
  ///
  /// @param start where the log starts so far
  /// @return where the log starts now; `start` if the log has another entry than the one that the database has applied
  static WalSnapshot take(StateMachine machine, SnapStore snapStore, WalSnapshot start, LogTakeover takeover)
      throws IOException {
    Wal.Opened log = takeover.withoutAppliedData();
    try {
      return record(machine, snapStore, start, log);
    } finally {
      log.wal().close();
    }
  }

  private static WalSnapshot record(StateMachine machine, SnapStore snapStore, WalSnapshot start, Wal.Opened log)
      throws IOException {
    Backend backend = machine.backend();
    long index = backend.committedIndex();
    long term = log.entries().get((int) (index - start.index() - 1)).term();
    Snapshot snapshot = Memberships.snapshot(machine.membership().view(), index, term);
    if (term != backend.batch().term() || term > log.hardState().term() || snapshot.confState().voters().isEmpty()) {
      return start;
    }
    machine.keys().committed(backend.write(backend.take())); // a killed process may not have synced its last commit
    HardState state = log.hardState();
    if (state.commit() < index) { // an applied entry is committed, though a kill can lose the record of that
      log.wal().append(new HardState(state.term(), state.vote(), index), List.of());
    }
    snapStore.save(snapshot);
    WalSnapshot taken = WalSnapshot.of(snapshot);
    log.wal().saveSnapshot(taken);
    return taken;
  }
}
