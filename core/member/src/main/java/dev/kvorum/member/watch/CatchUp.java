package dev.kvorum.member.watch;

import dev.kvorum.env.Failpoint;
import dev.kvorum.state.keys.KvView;
import java.util.ArrayList;
import java.util.List;

/// Brings the watchers that are behind up to the live revision, one [EventWindow] at a time. Owned by the watch loop.
///
/// A pass reads from the lowest cursor of the watchers that [CatchUpOrder] chooses. Each of them gets as many revisions
/// as its outbox has room for. If not even the first revision fits, into the window or into the outbox, the watcher
/// gets it as a [LargeResponse]. So a pass never waits for memory, and stalled clients do not delay small events.
final class CatchUp {
  private static final long WINDOW_BYTES_MIN = 16 * 1024;

  /// A window has at most so many bytes for each of [BatchSizes#changesHeld].
  private static final long WINDOW_BYTES_PER_CHANGE = 4 * 1024;

  /// A window takes this fraction of the free memory, because its responses need the rest.
  private static final int WINDOW_PARTS = 4;

  private final WatchContext context;
  private final Watchers watchers;
  private final CatchUpOrder order;
  private final LargeResponses largeResponses;
  private final HistoryReader reader;

  CatchUp(WatchContext context, Watchers watchers, CatchUpOrder order, LargeResponses largeResponses) {
    this.context = context;
    this.watchers = watchers;
    this.order = order;
    this.largeResponses = largeResponses;
    this.reader = new HistoryReader(context);
  }

  /// Starts a pass if one is due and none is in progress.
  void run() {
    if (reader.isBusy() || watchers.behind.isEmpty()) {
      return;
    }
    context.failpoints().reach(Failpoint.BEFORE_SYNC_WATCHERS);
    try (KvView view = context.views().get()) {
      List<Watcher> ready = new ArrayList<>();
      for (Watcher watcher : List.copyOf(watchers.behind)) {
        if (watcher.cursor() < view.compactRevision()) {
          watchers.end(watcher);
          watcher.session.outbox.add(context.responses().compacted(watcher.id, view.compactRevision()));
        } else if (watcher.session.outbox.fitting() > 0) {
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
            Math.max(context.room().freeBytes() / WINDOW_PARTS, WINDOW_BYTES_MIN),
            context.batches().changesHeld() * WINDOW_BYTES_PER_CHANGE + 1);
    IntervalTree<Watcher> byKeys = new IntervalTree<>();
    chosen.forEach(watcher -> byKeys.add(watcher.filter.begin(), watcher.filter.end(), watcher));
    EventWindow window = new EventWindow(byKeys, from, upTo, bytes);
    reader.start(view, bytes, window::read, () -> serve(chosen, window, view));
  }

  private void serve(List<Watcher> chosen, EventWindow window, KvView view) {
    for (Watcher watcher : chosen) {
      long fitting = watcher.session.outbox.fitting();
      if (watcher.state != Watcher.State.BEHIND || watcher.cursor() > window.upTo || fitting == 0) {
        continue; // it has ended, or others have taken the room during the read
      }
      EventWindow.Part part = window.parts.getOrDefault(watcher, new EventWindow.Part());
      if (part.held.size() < part.events || part.bytes > fitting) {
        largeResponses.start(watcher, part, view);
      } else {
        watchers.deliver(watcher, part.held, window.upTo);
      }
    }
    context.responses().endBatch();
  }

  /// After the loop has stopped.
  void close() {
    reader.close();
  }
}
