package dev.kvorum.member.consensus;

import dev.kvorum.env.Clock;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;

/// Writes one snapshot file and measures the time.
public final class SnapshotWriting {
  private final Clock clock;
  private final Meters meters;
  private long encodedNanos;

  public SnapshotWriting(Clock clock, Meters meters) {
    this.clock = clock;
    this.meters = meters;
  }

  public void save(SnapStore store, Snapshot snapshot) throws IOException {
    long begun = clock.nanos();
    encodedNanos = begun;
    store.save(snapshot, () -> encodedNanos = clock.nanos());
    meters.snapshotSaved(encodedNanos - begun, clock.nanos() - encodedNanos);
  }
}
