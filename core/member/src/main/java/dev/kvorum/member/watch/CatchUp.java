package dev.kvorum.member.watch;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Loop;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RevisionLimit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Brings watchers that are behind up to the live revision, one bounded window of history at a time.
///
/// A pass takes the lowest cursor among those that [CatchUpOrder] chooses, has a [HistoryWindow] read from there on a worker,
/// and gives the events to all whose cursor lies in the window, each as much as [WatchBudget] has room for. Who was
/// served goes to the back. Who could not be, since not even its next revision finds room, ends the pass, and the next
/// one waits for that room: so large responses have their turn as well as small ones. Meanwhile, *small passes* serve
/// the watchers whose next response is small, so that stalled clients do not delay them. A revision that no window
/// holds is read as a [LargeRevision] for those who have come to it. Owned by the watch loop; the worker sees only an
/// immutable view and what to read.
final class CatchUp {
  private static final long WINDOW_BYTES_MAX = 4L << 20;
  private static final long WINDOW_BYTES_MIN = 16 * 1024;

  /// Of the room that is free a window takes such a part: what it is read for needs the rest.
  private static final int WINDOW_PARTS = 4;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final WatchHub hub;
  private final Failpoints failpoints;
  private final Executor workers;
  private final Loop loop;
  private final Supplier<KvView> views;
  private final WatchBudget room;
  private final CatchUpOrder order;
  private final int revisionsMax;
  private final RevisionLimit eachMax;
  private final Set<Watcher> behind = new LinkedHashSet<>();
  private boolean reading;
  private boolean isSmallPass;
  /// What the next pass must find room for.
  private long neededBytes = WINDOW_BYTES_MIN;

  /// @param revisionsMax read at once
  /// @param changesMax of one revision that are held
  CatchUp(
      WatchHub hub,
      Failpoints failpoints,
      Executor workers,
      Loop loop,
      Supplier<KvView> views,
      WatchBudget room,
      int revisionsMax,
      int changesMax,
      CatchUpOrder order) {
    this.hub = hub;
    this.order = order;
    this.failpoints = failpoints;
    this.workers = workers;
    this.loop = loop;
    this.views = views;
    this.room = room;
    this.revisionsMax = revisionsMax;
    this.eachMax = new RevisionLimit(changesMax, WINDOW_BYTES_MAX);
  }

  void add(Watcher watcher) {
    behind.add(watcher);
  }

  void remove(Watcher watcher) {
    if (behind.remove(watcher)) {
      neededBytes = WINDOW_BYTES_MIN; // it may have been the one that waits for more
      room.stopWaiting();
    }
  }

  int size() {
    return behind.size();
  }

  /// Starts a pass if one is due and none is under way.
  void run() {
    if (reading || behind.isEmpty()) {
      return;
    }
    failpoints.reach(Failpoint.BEFORE_SYNC_WATCHERS);
    KvView view = views.get();
    boolean handedOver = false;
    try {
      cancelForgotten(view);
      List<Watcher> ready = ready();
      isSmallPass = !ready.isEmpty() && !room.hasOrAwaits(neededBytes);
      if (isSmallPass) {
        ready = behind.stream().filter(CatchUp::mayHaveSmallResponse).toList();
      }
      if (ready.isEmpty()) {
        return;
      }
      ready = order.choose(ready, hub.revision(), !isSmallPass && neededBytes != WINDOW_BYTES_MIN);
      reading = true;
      handedOver = true;
      HistoryWindow window =
          HistoryWindow.of(ready, hub.revision(), revisionsMax, windowBytes(), largestBytes(), eachMax);
      read(view, window, ready);
    } finally {
      if (!handedOver) {
        view.close();
      }
    }
  }

  private long windowBytes() {
    return Math.clamp(room.freeBytes() / WINDOW_PARTS, WINDOW_BYTES_MIN, WINDOW_BYTES_MAX);
  }

  private static boolean mayHaveSmallResponse(Watcher watcher) {
    return watcher.largeAtCursor != watcher.cursor && watcher.session.isEmptyOrAwaits();
  }

  /// The most bytes that a response of this pass may have.
  private long fitting(long roomBytes) {
    return isSmallPass ? Math.min(roomBytes, WatchSession.SMALL_BYTES) : roomBytes;
  }

  /// Notes that the next revision of `watcher` needs more room than there is.
  ///
  /// @return whether that ends the pass
  private boolean lacksRoom(Watcher watcher, long bytes) {
    if (!isSmallPass) {
      neededBytes = bytes;
    } else if (bytes > WatchSession.SMALL_BYTES) { // else another watcher of its stream has had the small response
      watcher.largeAtCursor = watcher.cursor;
    }
    return !isSmallPass;
  }

  private void endRead(HistoryWindow window) {
    room.give(window.bytesMax()); // responses refer to what was read, and are booked each by itself
    reading = false;
    if (!isSmallPass) {
      neededBytes = WINDOW_BYTES_MIN;
    }
  }

  /// What one revision may take, for one watcher, if all others wait.
  private long largestBytes() {
    return 2 * room.shareBytes();
  }

  private void cancelForgotten(KvView view) {
    for (Watcher watcher : List.copyOf(behind)) {
      if (watcher.cursor < view.compactRevision()) {
        hub.cancelCompacted(watcher, view.compactRevision());
      }
    }
  }

  private List<Watcher> ready() {
    List<Watcher> ready = new ArrayList<>();
    for (Watcher watcher : List.copyOf(behind)) {
      if (watcher.cursor > hub.revision()) {
        behind.remove(watcher);
        hub.joinCurrent(watcher);
      } else if (watcher.session.hasRoom()) {
        ready.add(watcher);
      }
    }
    return ready;
  }

  private void read(KvView view, HistoryWindow window, List<Watcher> ready) {
    List<Watcher> first = ready.stream().filter(watcher -> watcher.cursor == window.from()).toList();
    long largeBytesMax = isSmallPass ? WatchSession.SMALL_BYTES : Math.min(largestBytes(), room.fitting());
    LargeRevision large = new LargeRevision(window.from(), first, largeBytesMax);
    room.take(window.bytesMax());
    try {
      workers.execute(() -> readNow(view, window, large, ready));
    } catch (RejectedExecutionException full) {
      view.close();
      loop.schedule(RETRY_NANOS, () -> again(window));
    }
  }

  private void readNow(KvView view, HistoryWindow window, LargeRevision large, List<Watcher> ready) {
    try (view) {
      window.read(view);
      if (window.readTo() >= window.from()) {
        loop.execute(() -> give(window, ready));
      } else {
        large.read(view);
        loop.execute(() -> give(window, large, ready));
      }
    } catch (EtcdException compacted) {
      loop.execute(() -> again(window)); // compacted while we read: the next pass tells the watchers
    } catch (Throwable failure) {
      loop.execute(
          () -> {
            throw new IllegalStateException("reading history for watchers", failure);
          });
    }
  }

  private void again(HistoryWindow window) {
    room.give(window.bytesMax());
    reading = false;
    run();
  }

  private void give(HistoryWindow window, List<Watcher> ready) {
    endRead(window);
    for (Watcher watcher : ready) {
      if (watcher.cancelled || watcher.cursor > window.readTo() || !watcher.session.hasRoom()) {
        continue; // others of its stream may have taken the room meanwhile
      }
      long needed = serve(watcher, window);
      if (needed > 0 && lacksRoom(watcher, needed)) {
        break;
      }
    }
    hub.endBatch();
    run();
  }

  /// The same where the window holds nothing, since its first revision is too large.
  private void give(HistoryWindow window, LargeRevision large, List<Watcher> ready) {
    endRead(window);
    for (Watcher watcher : ready) {
      if (watcher.cancelled || watcher.cursor != large.revision() || !watcher.session.hasRoom()) {
        continue;
      }
      LargeRevision.Part part = large.of(watcher);
      if (part == null) {
        continue;
      }
      long needed = serve(watcher, large, part);
      if (needed > 0 && lacksRoom(watcher, needed)) {
        break;
      }
    }
    hub.endBatch();
    run();
  }

  /// @return 0, or the room it needs to get on at all
  private long serve(Watcher watcher, LargeRevision large, LargeRevision.Part part) {
    if (!part.isGiven()) {
      if (part.isTooLarge() && large.bytesMax() >= largestBytes()) {
        hub.cancelTooLarge(watcher);
        return 0;
      }
      return part.bytes();
    }
    if (part.bytes() > fitting(watcher.session.fitting())) {
      return part.bytes();
    }
    if (part.events() > 0) {
      hub.deliver(watcher, part, large.revision());
    }
    advance(watcher, large.revision() + 1);
    return 0;
  }

  /// Gives a watcher what it wants of a window, or as many revisions of it as there is room for.
  ///
  /// @return 0, or the room it needs to get on at all
  private long serve(Watcher watcher, HistoryWindow window) {
    Cut cut = match(watcher, window);
    if (watcher.matched.isEmpty() && cut.neededBytes > 0) {
      return cut.neededBytes;
    }
    if (!watcher.matched.isEmpty()) {
      hub.deliver(watcher, watcher.matched, hub.revision());
      watcher.matched.clear();
    } else if (cut.isTooLarge) {
      hub.cancelTooLarge(watcher);
      return 0;
    }
    advance(watcher, cut.next);
    return 0;
  }

  /// Who was served goes to the back, for fairness.
  private void advance(Watcher watcher, long next) {
    watcher.cursor = Math.max(watcher.cursor, next);
    behind.remove(watcher);
    if (watcher.cursor > hub.revision()) {
      hub.joinCurrent(watcher);
    } else {
      behind.add(watcher);
    }
  }

  /// Where a watcher's part of a window ends.
  ///
  /// @param next the first revision that is not in it
  /// @param neededBytes what that revision needs, if it is room that lacks; else 0
  /// @param isTooLarge whether that revision can never be held
  private record Cut(long next, long neededBytes, boolean isTooLarge) {}

  /// Collects in [Watcher#matched] what the watcher wants, in whole revisions.
  private Cut match(Watcher watcher, HistoryWindow window) {
    long fitting = fitting(watcher.session.fitting());
    long bytes = 0;
    int whole = 0;
    List<WatchEvent> matched = watcher.matched;
    for (WatchEvent event : window.events()) {
      if (!watcher.wants(event) || !watcher.covers(event.event().key().array())) {
        continue;
      }
      if (!matched.isEmpty() && matched.getLast().revision() != event.revision()) {
        if (bytes > fitting) {
          break;
        }
        whole = matched.size();
      }
      if (watcher.prevKv && event.revision() == window.tooLarge()) {
        matched.subList(whole, matched.size()).clear();
        return new Cut(event.revision(), 0, true);
      }
      matched.add(event);
      bytes += event.size(watcher.prevKv);
    }
    if (bytes <= fitting) {
      return new Cut(window.readTo() + 1, 0, false);
    }
    long cutAt = matched.get(whole).revision();
    matched.subList(whole, matched.size()).clear();
    return new Cut(cutAt, bytes, false);
  }
}
