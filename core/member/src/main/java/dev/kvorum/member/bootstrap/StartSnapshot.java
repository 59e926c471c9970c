package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.HardState;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.wal.SnapStore;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.util.List;

/// Takes a Raft snapshot before a start. A start holds all entries after the last snapshot in memory, and etcd lets
/// 10,000 of them pass, whatever their size.
final class StartSnapshot {
  private StartSnapshot() {}

  /// Records a snapshot at the database's index, in the order of a running member.
  ///
  /// @param start where `log` was read from; it is below the database's index
  /// @return where the log starts now; `start` if the log has another entry than the one that the database has applied
  static WalSnapshot take(StateMachine machine, SnapStore snapStore, WalSnapshot start, Wal.Opened log)
      throws IOException {
    Backend backend = machine.backend();
    long index = backend.committedIndex();
    long term = log.entries().get((int) (index - start.index() - 1)).term();
    ConfState confState = Memberships.confState(machine.membership().view());
    if (term != backend.batch().term() || term > log.hardState().term() || confState.voters().isEmpty()) {
      return start;
    }
    machine.keys().committed(backend.write(backend.take())); // a killed process may not have synced its last commit
    HardState state = log.hardState();
    if (state.commit() < index) { // an applied entry is committed, though a kill can lose the record of that
      log.wal().append(new HardState(state.term(), state.vote(), index), List.of());
    }
    Bytes document = Memberships.v2Document(machine.membership().view(), index);
    snapStore.save(new Snapshot(document, confState, index, term));
    WalSnapshot taken = new WalSnapshot(index, term, confState);
    log.wal().saveSnapshot(taken);
    return taken;
  }
}
