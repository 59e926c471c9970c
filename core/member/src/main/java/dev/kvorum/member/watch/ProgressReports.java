package dev.kvorum.member.watch;

import dev.kvorum.env.Failpoint;
import java.util.List;
import java.util.random.RandomGenerator;

/// Sends progress notifications. Only a synced watcher gets one, so it never overtakes an event. Owned by the watch
/// loop.
final class ProgressReports {
  private final WatchContext context;
  private final Watchers watchers;
  private final long intervalNanos;
  private final RandomGenerator random;

  ProgressReports(WatchContext context, Watchers watchers, long intervalNanos, RandomGenerator random) {
    this.context = context;
    this.watchers = watchers;
    this.intervalNanos = intervalNanos;
    this.random = random;
  }

  void report(Watcher watcher) {
    watcher.session.outbox.addProgress(context.responses().progress(watcher.id, watchers.revision()));
    watcher.progressRevision = watchers.revision();
  }

  /// As in etcd, there is no response if the stream has no watcher, or one that is behind.
  void reportForStream(WatchSession session) {
    context.failpoints().reach(Failpoint.BEFORE_PROGRESS_IF_SYNC);
    long revision = watchers.revision();
    List<Watcher> active = session.active();
    if (!active.isEmpty() && active.stream().allMatch(watcher -> watcher.isAt(revision))) {
      session.outbox.addProgress(context.responses().progress(-1, revision));
      active.forEach(watcher -> watcher.progressRevision = revision);
    }
  }

  /// Starts the periodic notifications for the watchers that have asked for them and have had no events.
  void schedule(WatchSession session) {
    long delay = intervalNanos + random.nextLong(intervalNanos / 10 + 1);
    session.nextProgress = context.loop().schedule(delay, () -> reportForIdle(session));
  }

  private void reportForIdle(WatchSession session) {
    long begun = context.clock().nanos();
    boolean reads = session.takesRequests();
    for (Watcher watcher : session.watchers.values()) {
      boolean isIdle = !watcher.heardFrom && reads;
      if (watcher.progressNotify && watcher.isAt(watchers.revision()) && isIdle) {
        report(watcher);
      }
      watcher.heardFrom = false;
    }
    context.metrics().progressTold(context.clock().nanos() - begun);
    schedule(session);
  }
}
