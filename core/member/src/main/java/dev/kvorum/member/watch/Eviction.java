package dev.kvorum.member.watch;

import dev.kvorum.member.request.Protection;
import dev.kvorum.state.keys.KvView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Makes room in the [WatchMemory] at the expense of the slowest clients. Owned by the watch loop.
///
/// The store has every queued event, so an outbox can give its events up. Its watchers go back to the first revision
/// that was removed, and read it from the history when their client has caught up. A response that has begun is
/// continued by [PieceReader]. The outboxes with the oldest responses come first, so a fast client notices nothing.
final class Eviction {
  /// A round frees this fraction of the memory, so that the next response need not look at all streams again.
  private static final int FREED_PARTS = 4;

  /// No connection is closed for so few bytes.
  private static final int SMALL_BYTES = 16 * 1024;

  private final WatchContext context;
  private final WatchMemory memory;
  private final Watchers watchers;
  private final PieceReader pieces;
  /// The memory cannot be full before [WatchMemory#takenBytes] has reached this.
  private long nextCheckBytes;

  private record Candidate(WatchSession session, long age) {}

  Eviction(WatchContext context, Watchers watchers, PieceReader pieces) {
    this.context = context;
    this.memory = context.memory();
    this.watchers = watchers;
    this.pieces = pieces;
  }

  /// Call it before events are queued. It can move the cursor of any watcher back.
  void makeRoom() {
    if (memory.takenBytes() < nextCheckBytes) {
      return;
    }
    long bytesMax = memory.bytesMax();
    long step = bytesMax / FREED_PARTS;
    long free = bytesMax - memory.heldBytes();
    if (free <= 0) {
      evictDownTo(bytesMax - step);
    }
    nextCheckBytes = memory.takenBytes() + (free <= 0 ? step : Math.min(free, step));
  }

  private void evictDownTo(long bytes) {
    context.responses().endBatch();
    List<Candidate> candidates = new ArrayList<>();
    for (WatchSession session : watchers.sessions) {
      QueuedResponse first = session.outbox.first();
      if (first != null && (session.outbox.bytes() > 0 || session.outbox.memoryBytes() > SMALL_BYTES)) {
        candidates.add(new Candidate(session, first.age));
      }
    }
    // A sealed stream comes last, because it has queued what its client needs to resume, and queues nothing again.
    candidates.sort(
        Comparator.comparing((Candidate each) -> each.session().outbox.isSealed).thenComparingLong(Candidate::age));
    List<WatchSession> evicted = new ArrayList<>();
    for (int i = 0; i < candidates.size() && memory.heldBytes() > bytes; i++) {
      if (evict(candidates.get(i).session())) {
        evicted.add(candidates.get(i).session());
      }
    }
    disconnect(evicted, memory.heldBytes() - bytes);
  }

  /// @return false if the stream is closed, or its transport is taking a response at this moment
  boolean evict(WatchSession session) {
    try (KvView view = context.views().get()) {
      List<QueuedResponse> removed = session.outbox.evict(view.compactRevision());
      if (removed != null) {
        memory.count(Protection.WATCH_WAIT);
        pieces.update(session.outbox, view);
        watchers.takeBack(session, removed);
      }
      return removed != null;
    }
  }

  /// An eviction leaves a response that has begun and was compacted since, the places of its fragments, and the answers
  /// to requests. Only the end of the connection frees these.
  private static void disconnect(List<WatchSession> evicted, long wantedBytes) {
    long freedBytes = 0;
    for (int i = 0; i < evicted.size() && freedBytes < wantedBytes; i++) {
      long bytes = evicted.get(i).outbox.memoryBytes();
      if (bytes > SMALL_BYTES) {
        freedBytes += bytes;
        evicted.get(i).disconnect.run();
      }
    }
  }
}
