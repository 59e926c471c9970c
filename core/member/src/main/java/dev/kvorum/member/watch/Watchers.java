package dev.kvorum.member.watch;

import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Invariant;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.watch.Watcher.State;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KvView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// All sessions and watchers of a member, and the revision up to which they have been fed. Owned by the watch loop.
///
/// A watcher is either *synced*, in an interval tree by its keys, or *behind*. Its cursor passes events only when
/// they are in the outbox, and goes back only over events that [Eviction] removes from it. So events are ordered,
/// unique and complete.
final class Watchers {
  final Set<WatchSession> sessions = new LinkedHashSet<>();
  /// The watcher that was served longest ago comes first.
  final Set<Watcher> behind = new LinkedHashSet<>();
  private final IntervalTree<Watcher> synced = new IntervalTree<>();
  private final WatchContext context;
  private long revision;

  Watchers(WatchContext context) {
    this.context = context;
  }

  /// All events up to this revision have been given to the synced watchers.
  long revision() {
    return revision;
  }

  /// The revision that a client may have read by now. Its events can still be on their way to this loop.
  long newestRevision() {
    try (KvView view = context.views().get()) {
      return Math.max(revision, view.currentRevision());
    }
  }

  void open(WatchSession session) {
    if (sessions.isEmpty()) {
      revision = newestRevision(); // no events have been published without a stream
    }
    sessions.add(session);
    context.metrics().streamOpened();
  }

  void close(WatchSession session) {
    List.copyOf(session.watchers.values()).forEach(this::remove);
    sessions.remove(session);
    context.metrics().streamClosed();
    boolean isClean = synced.isEmpty() && behind.isEmpty() && context.memory().watcherBytes() == 0;
    Invariant.check(isClean || !sessions.isEmpty(), "closed streams leave no watcher and no charge");
  }

  void add(Watcher watcher) {
    watcher.session.watchers.put(watcher.id, watcher);
    context.memory().countWatcher(watcher.bytes());
    context.metrics().watcherAdded();
    place(watcher, watcher.cursor());
  }

  void remove(Watcher watcher) {
    end(watcher);
    watcher.session.watchers.remove(watcher.id);
    context.memory().countWatcher(-watcher.bytes());
  }

  /// Stops the events of a watcher. It stays in its session.
  void end(Watcher watcher) {
    if (watcher.state != State.IDLE) {
      takeOut(watcher);
      context.metrics().watcherRemoved();
    }
  }

  /// Moves the cursor to `next`, and the watcher to the synced ones or to the back of those that are behind.
  void place(Watcher watcher, long next) {
    watcher.moveTo(next);
    if (watcher.cursor() <= revision) {
      takeOut(watcher);
      watcher.state = State.BEHIND;
      behind.add(watcher);
    } else if (watcher.state != State.SYNCED) {
      takeOut(watcher);
      watcher.state = State.SYNCED;
      synced.add(watcher.filter.begin(), watcher.filter.end(), watcher);
    }
  }

  private void takeOut(Watcher watcher) {
    boolean wasSynced =
        watcher.state == State.SYNCED && synced.remove(watcher.filter.begin(), watcher.filter.end(), watcher);
    Invariant.check(
        behind.remove(watcher) == (watcher.state == State.BEHIND) && wasSynced == (watcher.state == State.SYNCED),
        "a watcher is synced or behind, and never both");
    watcher.state = State.IDLE;
  }

  /// Gives a live batch to the synced watchers, unless it is too large for the memory of watches.
  ///
  /// @param makeRoom runs before each watcher gets its events
  void feed(List<Event> events, long upTo, Runnable makeRoom) {
    long begun = context.clock().nanos();
    EventWindow window = new EventWindow(synced, 0, upTo, context.memory().bytesMax() / 2, 0);
    try (KvView view = context.views().get()) {
      for (Event event : events) {
        if (!window.add(event, view)) {
          context.memory().count(Protection.WATCH_WAIT);
          jumpTo(upTo);
          return;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    revision = Math.max(revision, upTo);
    window.parts.forEach(
        (watcher, part) -> {
          makeRoom.run();
          if (watcher.state == State.SYNCED) {
            deliver(watcher, part.held, revision);
          }
        });
    context.responses().endBatch();
    if (!window.parts.isEmpty()) {
      context.metrics().batchSent(events.size(), context.clock().nanos() - begun);
    }
  }

  /// The events up to `upTo` are only in the history, so the synced watchers fall behind.
  void jumpTo(long upTo) {
    long next = revision + 1;
    revision = Math.max(revision, upTo);
    for (WatchSession session : sessions) {
      for (Watcher watcher : session.watchers.values()) {
        if (watcher.state == State.SYNCED) {
          place(watcher, Math.max(watcher.cursor(), next));
        }
      }
    }
  }

  /// Queues the events if the outbox has room. Otherwise the watcher is behind.
  ///
  /// @param events all that the watcher wants from its cursor to the revision `upTo`; later ones are ignored
  void deliver(Watcher watcher, List<WatchEvent> events, long upTo) {
    boolean fits = events.isEmpty() || watcher.session.outbox.hasRoom(false);
    long next = fits ? upTo + 1 : Math.min(upTo + 1, events.getFirst().revision());
    int count = events.size();
    while (count > 0 && events.get(count - 1).revision() >= next) {
      count--;
    }
    boolean isSynced = watcher.state == State.SYNCED;
    if (count > 0) {
      context.failpoints().reach(Failpoint.BEFORE_SEND_WATCH_RESPONSE);
      context.responses().send(watcher, events.subList(0, count), isSynced ? 0 : revision);
      context.metrics().eventsSent(count);
    }
    if (isSynced && next <= upTo) {
      context.failpoints().reach(Failpoint.BEFORE_MOVE_VICTIMS);
    }
    place(watcher, next);
  }

  /// Moves the watchers of `session` back to the first events that its outbox has given up.
  void takeBack(WatchSession session, List<QueuedResponse> removed) {
    if (removed.stream().anyMatch(response -> response.isProgress)) {
      session.watchers.values().forEach(watcher -> watcher.progressRevision = 0); // which the client has is unknown
    }
    for (QueuedResponse response : removed.reversed()) {
      EventSpan events = response.events;
      if (events != null && events.watcher.state != State.IDLE) {
        events.watcher.takeBack(events);
        place(events.watcher, events.watcher.cursor());
      }
    }
  }
}
