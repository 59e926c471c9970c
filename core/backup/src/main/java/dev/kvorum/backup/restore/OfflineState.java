package dev.kvorum.backup.restore;

import dev.kvorum.backup.format.LogRecord;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.ApplyOutcome;
import dev.kvorum.state.Proposal;
import dev.kvorum.state.Quota;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.keys.Compaction;
import dev.kvorum.state.keys.KvStore;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A state machine that one thread drives, without a member's loops. It does not sync its file.
final class OfflineState implements AutoCloseable {
  private static final long BATCH_BYTES_MAX = 4 << 20;
  private static final int BATCH_OPERATIONS_MAX = 10_000;

  private final StateMachine machine;

  OfflineState(Workspace workspace, long leaseTtlMinSeconds) throws IOException {
    StateOptions options =
        StateOptions.defaults()
            .withQuota(new Quota(Long.MAX_VALUE))
            .withLeaseTtlMinSeconds(leaseTtlMinSeconds)
            .withBolt(BoltOptions.defaults().withNoSync(true));
    this.machine = StateMachine.open(workspace.disk(), workspace.file(), options, workspace.threads());
  }

  StateMachine machine() {
    return machine;
  }

  /// Null for an entry that a replay leaves out: an empty one, or one about members, which a restore replaces.
  static @Nullable Proposal proposalOf(Entry entry) throws IOException {
    if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
      return null;
    }
    Proposal proposal = RequestCodec.decode(entry.data().array());
    return proposal.request() instanceof Request.MemberAttributesSet ? null : proposal;
  }

  /// @return null for an entry that is left out
  @Nullable ApplyOutcome apply(LogRecord record) throws IOException {
    Entry entry = record.entry();
    Proposal proposal = proposalOf(entry);
    if (proposal == null) {
      machine.applier().applyEmpty(entry.index(), entry.term());
      return null;
    }
    return machine.applier().apply(entry.index(), entry.term(), proposal.header(), proposal.request(), false);
  }

  void commitIfDue() throws IOException {
    Backend backend = machine.backend();
    if (backend.pendingBytes() >= BATCH_BYTES_MAX || backend.batch().opCount() >= BATCH_OPERATIONS_MAX) {
      commit();
    }
  }

  /// Writes what was applied, finishes all compactions, and publishes a view.
  void commit() throws IOException {
    KvStore keys = machine.keys();
    keys.committed(machine.backend().write(machine.backend().take()));
    for (Compaction compaction = keys.compaction(); compaction != null; compaction = keys.compaction()) {
      keys.compactIndexStep(Integer.MAX_VALUE);
      keys.compacted(compaction, Objects.requireNonNull(compaction.backendStep(BATCH_OPERATIONS_MAX)));
    }
  }

  @Override
  public void close() throws IOException {
    machine.close();
  }
}
