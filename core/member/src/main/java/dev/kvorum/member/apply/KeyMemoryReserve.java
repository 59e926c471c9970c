package dev.kvorum.member.apply;

import dev.kvorum.member.reserve.Purpose;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// The memory above the limit of keys and leases, for the writes that programs need to free memory. The apply loop
/// measures; any thread may ask.
///
/// The reserve begins at the lowest usage since the limit was exceeded. That can be far above the limit, after a start
/// with less memory.
final class KeyMemoryReserve {
  private static final int PARTS_OF_THE_LIMIT = 16;

  /// Deletions are never refused, and take memory until they are compacted. So they can use up the reserve, and
  /// Kubernetes' compaction key has a number of writes for each compaction instead.
  private static final int COMPACTION_KEY_WRITES_MAX = 1_000;

  private final AtomicInteger compactionKeyWrites = new AtomicInteger();
  private volatile long sizeBytes;
  private volatile long spentBytes;
  private long baseBytes = Long.MAX_VALUE;
  private long compactRevision;

  /// On the apply loop.
  void observe(long limitBytes, long usedBytes, long compactRevisionNow) {
    baseBytes = usedBytes > limitBytes ? Math.min(baseBytes, usedBytes) : Long.MAX_VALUE;
    sizeBytes = limitBytes / PARTS_OF_THE_LIMIT;
    spentBytes = Math.max(0, usedBytes - baseBytes);
    if (compactRevision != compactRevisionNow) {
      compactRevision = compactRevisionNow;
      compactionKeyWrites.set(0);
    }
  }

  boolean admits(Request request, Supplier<KvView> views) {
    Purpose purpose = purposeOf(request, views);
    if (purpose == Purpose.COMPACTION) {
      return compactionKeyWrites.getAndUpdate(count -> Math.min(count + 1, COMPACTION_KEY_WRITES_MAX))
          < COMPACTION_KEY_WRITES_MAX;
    }
    return spentBytes < purpose.partOf(sizeBytes);
  }

  private static Purpose purposeOf(Request request, Supplier<KvView> views) {
    if (request instanceof Request.Txn txn && Purpose.isCareful(txn)) {
      try (KvView view = views.get()) {
        return lowestPurpose(List.of(txn), view);
      }
    }
    return request instanceof Request.LeaseGrant ? Purpose.LOCK : Purpose.GROWTH;
  }

  private static Purpose lowestPurpose(List<Op> ops, KvView view) {
    Purpose lowest = Purpose.COMPACTION;
    for (Op op : ops) {
      if (op instanceof Request.Put put) {
        lowest = lowest.lower(Purpose.of(put, view.sizeOf(put.key(), 0) > 0));
      } else if (op instanceof Request.Txn txn) {
        lowest = lowest.lower(lowestPurpose(txn.success(), view)).lower(lowestPurpose(txn.failure(), view));
      }
    }
    return lowest;
  }
}
