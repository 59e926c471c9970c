package dev.kvorum.member.watch;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Loop;
import dev.kvorum.state.keys.KeyRange;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the watchers with the largest lag. It runs on the watch loop in slices, between which events are delivered.
public final class WatcherScan {
  /// Streams, watchers and queued responses.
  private static final int STEPS_PER_SLICE = 1024;
  private static final Comparator<Entry> ORDER =
      Comparator.comparingLong(Entry::lagRevisions)
          .reversed()
          .thenComparing(Entry::client)
          .thenComparingLong(Entry::id);

  private final Watchers watchers;
  private final Loop loop;
  private final Iterator<WatchSession> sessions;
  private final Bytes prefix;
  private final int limit;
  private final Consumer<Result> then;
  private final PriorityQueue<Entry> kept = new PriorityQueue<>(ORDER.reversed());
  /// The stream in which the last slice has ended, before `nextId`.
  private @Nullable WatchSession unfinished;
  private long nextId;
  private int steps;
  private long total;
  private long lagging;

  public record Entry(long id, KeyRange keys, String client, String user, long lagRevisions, long queuedBytes) {}

  /// @param watchers the largest lag first
  public record Result(List<Entry> watchers, long total, long lagging) {}

  /// @param sessions must tolerate streams that open and close between two slices
  WatcherScan(
      Watchers watchers, Loop loop, Iterator<WatchSession> sessions, Bytes prefix, int limit, Consumer<Result> then) {
    this.watchers = watchers;
    this.loop = loop;
    this.sessions = sessions;
    this.prefix = prefix;
    this.limit = limit;
    this.then = then;
  }

  void run() {
    steps = 0;
    while (steps < STEPS_PER_SLICE) {
      if (unfinished != null) {
        scan(unfinished, nextId);
      } else if (sessions.hasNext()) {
        scan(sessions.next(), Long.MIN_VALUE);
      } else {
        then.accept(new Result(kept.stream().sorted(ORDER).toList(), total, lagging));
        return;
      }
    }
    loop.execute(this::run);
  }

  private void scan(WatchSession session, long firstId) {
    unfinished = null;
    Map<Long, Long> queued = session.outbox.oldestRevisions();
    for (var each : session.watchers.tailMap(firstId, true).entrySet()) {
      if (steps++ >= STEPS_PER_SLICE) {
        unfinished = session;
        nextId = each.getKey();
        return;
      }
      Watcher watcher = each.getValue();
      if (watcher.state != Watcher.State.IDLE && watcher.filter.keys().start().startsWith(prefix)) {
        // The cursor of a synced watcher moves only with its own events.
        boolean isSynced = watcher.state == Watcher.State.SYNCED;
        long unsent = queued.getOrDefault(each.getKey(), isSynced ? Long.MAX_VALUE : watcher.cursor());
        add(watcher, Math.max(0, watchers.revision() + 1 - unsent));
      }
    }
    steps += 1 + session.outbox.size();
  }

  private void add(Watcher watcher, long lag) {
    total++;
    lagging += lag > 0 ? 1 : 0;
    WatchSession session = watcher.session;
    Entry entry =
        new Entry(
            watcher.id, watcher.filter.keys(), session.client.connection(), watcher.user, lag, session.outbox.bytes());
    if (kept.size() < limit) {
      kept.add(entry);
    } else if (ORDER.compare(entry, kept.element()) < 0) {
      kept.remove();
      kept.add(entry);
    }
  }
}
