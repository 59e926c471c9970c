package dev.kvorum.member.watch;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Failpoint;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.Revision;
import java.util.ArrayList;
import java.util.List;

/// Brings the watchers that are behind up to the live revision, one [EventWindow] at a time. Owned by the watch loop.
///
/// A pass reads from the lowest cursor of the watchers that [CatchUpOrder] chooses. If not even the first revision fits
/// into the window, the watcher gets it through [PieceReader]. A pass never waits for memory. While half of the memory
/// is in use, it serves only the clients that have read all earlier responses.
final class CatchUp {
  /// A window has at most so many bytes for each of [BatchSizes#changesHeld].
  private static final long WINDOW_BYTES_PER_CHANGE = 4 * 1024;

  /// A window takes this fraction of the free memory, and the responses of a pass this fraction of all memory.
  private static final int PASS_PARTS = 4;

  /// With the default sizes, a fragment is about as large as etcd's.
  private static final int PIECES_PER_FRAGMENT = 8;

  /// The largest message of gRPC, less room for the fields before the events.
  private static final long MESSAGE_BYTES_MAX = Integer.MAX_VALUE - 1024;

  private final WatchContext context;
  private final WatchMemory memory;
  private final Watchers watchers;
  private final CatchUpOrder order;
  private final PieceReader pieces;
  private final Eviction eviction;
  private final WatchEndings endings;
  private final HistoryReader reader;

  CatchUp(
      WatchContext context, Watchers watchers, CatchUpOrder order, PieceReader pieces, Eviction eviction,
      WatchEndings endings) {
    this.context = context;
    this.memory = context.memory();
    this.watchers = watchers;
    this.order = order;
    this.pieces = pieces;
    this.eviction = eviction;
    this.endings = endings;
    this.reader = new HistoryReader(context);
  }

  /// Starts a pass if one is due and none is in progress.
  void run() {
    if (reader.isBusy() || watchers.behind.isEmpty()) {
      return;
    }
    context.failpoints().reach(Failpoint.BEFORE_SYNC_WATCHERS);
    try (KvView view = context.views().get()) {
      boolean isHalfFull = memory.heldBytes() > memory.bytesMax() / 2;
      List<Watcher> ready = new ArrayList<>();
      for (Watcher watcher : List.copyOf(watchers.behind)) {
        if (watcher.cursor() < view.compactRevision()) {
          watchers.end(watcher);
          watcher.session.outbox.add(context.responses().compacted(watcher.id, view.compactRevision()));
        } else if (watcher.session.outbox.hasRoom(isHalfFull)) {
          ready.add(watcher);
        }
      }
      if (!ready.isEmpty()) {
        read(view, order.choose(ready, watchers.revision()));
      }
    }
  }

  private void read(KvView view, List<Watcher> chosen) {
    long from = CatchUpOrder.lowestCursor(chosen);
    long upTo = Math.min(watchers.revision(), from + context.batches().historyRevisions() - 1);
    long bytes =
        Math.min(
            Math.max((memory.bytesMax() - memory.heldBytes()) / PASS_PARTS, context.pieceBytes()),
            context.batches().changesHeld() * WINDOW_BYTES_PER_CHANGE + 1);
    IntervalTree<Watcher> byKeys = new IntervalTree<>();
    chosen.forEach(watcher -> byKeys.add(watcher.filter.begin(), watcher.filter.end(), watcher));
    long[] cursors = chosen.stream().mapToLong(Watcher::cursor).toArray();
    int fragmentBytes = Math.min(PIECES_PER_FRAGMENT * context.pieceBytes(), context.responses().fragmentEventBytes());
    EventWindow empty = new EventWindow(byKeys, from, upTo, bytes, fragmentBytes);
    reader.start(view, empty::read, window -> serve(chosen, cursors, window, view));
  }

  /// @param cursors of `chosen` before the read. An eviction may have moved them back since.
  private void serve(List<Watcher> chosen, long[] cursors, EventWindow window, KvView view) {
    long takenBytesMax = memory.takenBytes() + memory.bytesMax() / PASS_PARTS;
    for (int i = 0; i < chosen.size() && memory.takenBytes() <= takenBytesMax; i++) {
      eviction.makeRoom();
      Watcher watcher = chosen.get(i);
      boolean isUnchanged = watcher.state == Watcher.State.BEHIND && watcher.cursor() == cursors[i];
      if (!isUnchanged || watcher.cursor() > window.upTo || !watcher.session.outbox.hasRoom(false)) {
        continue;
      }
      EventWindow.Part part = window.parts.getOrDefault(watcher, new EventWindow.Part());
      if (part.held.size() < part.events) {
        sendStored(watcher, part, view);
      } else {
        watchers.deliver(watcher, part.held, window.upTo);
      }
    }
    context.responses().endBatch();
  }

  /// Queues the revision at the watcher's cursor without its bytes, and moves the cursor behind it.
  ///
  /// @param view in which `part` was measured
  private void sendStored(Watcher watcher, EventWindow.Part part, KvView view) {
    long bytes = part.messages.getFirst().bytes;
    if (bytes > MESSAGE_BYTES_MAX) {
      String text = "grpc: trying to send message larger than max (" + bytes + " vs. " + MESSAGE_BYTES_MAX + ")";
      endings.endStream(watcher.session, EtcdException.of(GrpcCode.RESOURCE_EXHAUSTED, text));
      return;
    }
    context.failpoints().reach(Failpoint.BEFORE_SEND_WATCH_RESPONSE);
    long revision = watcher.cursor();
    int last = part.messages.size() - 1;
    for (int i = 0; i <= last; i++) {
      EventWindow.Measure message = part.messages.get(i);
      Revision first = new Revision(revision, message.firstSub);
      EventSpan events =
          new EventSpan(watcher, first, message.events, (int) message.bytes, watchers.revision(), i > 0, i < last);
      QueuedResponse response = new QueuedResponse(memory, events, false);
      response.store(events);
      watcher.session.outbox.queue(response);
    }
    pieces.update(watcher.session.outbox, view);
    watcher.delivered(revision, revision);
    watchers.place(watcher, watcher.cursor());
    context.metrics().eventsSent(part.events);
  }

  /// After the loop has stopped.
  void close() {
    reader.close();
  }
}
