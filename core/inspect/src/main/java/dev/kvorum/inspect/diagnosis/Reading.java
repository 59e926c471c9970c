package dev.kvorum.inspect.diagnosis;

import dev.kvorum.member.peer.Link;
import dev.kvorum.state.backend.BackendSize;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A member's counters and sizes at one time. The latencies are totals since the member's start.
///
/// @param timeMillis see [Sampler#nowMillis]
/// @param compactedAtNanos the first reading with this `compactRevision`
/// @param snapshotAtNanos the first reading with this number of `snapshots` sent to clients
/// @param removedAtNanos the first reading with this number of `removedMembers`
record Reading(
    long nanos, long timeMillis, Latencies reads, Latencies writes, Latencies syncs, BackendSize size, long keys,
    long commitIndex, long revision, long compactRevision, long compactedAtNanos, long snapshots,
    long snapshotAtNanos, int removedMembers, long removedAtNanos, long leaderChanges, long memoryRefusals,
    List<Link> links) {

  /// The reads of this member and the writes of the cluster, since the latest reading that is at least `seconds` old.
  /// Without such a reading it is 0.
  long requestsPerSecond(List<Reading> earlier, long seconds) {
    for (Reading then : earlier.reversed()) {
      long passed = TimeUnit.NANOSECONDS.toSeconds(nanos - then.nanos);
      if (passed >= seconds) {
        return (reads.count() - then.reads.count() + commitIndex - then.commitIndex) / passed;
      }
    }
    return 0;
  }
}
