package dev.kvorum.inspect.diagnosis;

import dev.kvorum.member.peer.Link;
import dev.kvorum.state.backend.BackendSize;
import java.util.ArrayList;
import java.util.Collections;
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

  /// The rate of this member's reads and the cluster's writes, since the latest reading that is at least `seconds` old.
  /// Without such a reading it is 0. It is the median of the intervals between the readings, because the commit index
  /// jumps when a member catches up.
  long requestsPerSecond(List<Reading> earlier, long seconds) {
    List<Long> rates = new ArrayList<>();
    Reading later = this;
    for (Reading then : earlier.reversed()) {
      long requests = later.reads.count() - then.reads.count() + later.commitIndex - then.commitIndex;
      rates.add(requests * 1_000 / Math.max(1, TimeUnit.NANOSECONDS.toMillis(later.nanos - then.nanos)));
      if (TimeUnit.NANOSECONDS.toSeconds(nanos - then.nanos) >= seconds) {
        Collections.sort(rates);
        return rates.get((rates.size() - 1) / 2);
      }
      later = then;
    }
    return 0;
  }
}
