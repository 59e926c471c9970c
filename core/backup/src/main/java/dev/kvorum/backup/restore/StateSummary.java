package dev.kvorum.backup.restore;

import dev.kvorum.state.StateMachine;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.keys.HistoryScan;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.Revision;
import dev.kvorum.state.lease.Lease;
import java.io.IOException;
import java.util.zip.CRC32C;

/// What two databases at the same point of the same log must have in common.
///
/// @param keysHash of the keys and their history, however far a compaction has got
record StateSummary(long revision, long compactRevision, long keysHash, long leasesHash, AuthView auth) {
  static StateSummary of(StateMachine machine) throws IOException {
    try (KvView view = machine.view()) {
      CRC32C keys = new CRC32C();
      Revision end = new Revision(Long.MAX_VALUE, 0);
      new HistoryScan(new Revision(0, 0), end, view.compactRevision(), Integer.MAX_VALUE, Long.MAX_VALUE)
          .read(view, row -> keys.update(row.record().array()));
      long leases = machine.leases().all().stream().mapToLong(Lease::id).sorted().reduce(0, (sum, id) -> 31 * sum + id);
      return new StateSummary(
          view.currentRevision(), view.compactRevision(), keys.getValue(), leases, machine.auth().view());
    }
  }
}
