package dev.kvorum.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The periodic work for a client's watches. Guarded by the lock of [Watches].
///
/// - It requests progress, so that a watch without events survives a compaction when it has to reconnect.
/// - It tells the watches when these requests get no response.
/// - It leaves a member that does not answer the creation of a watch, or that reports no progress although the cluster
///   has a newer revision. Behind a proxy that answers pings, nothing else shows that a member is frozen.
/// - It detects that the cluster's revision has gone back. Only a linearizable read shows that, because a member can
///   lag. Behind etcd's `grpc-proxy`, a restore does not even break the stream.
final class WatchMonitor {
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int REVISION_CHECK_TICKS = 3;
  /// One tick without a response is normal for a watch that starts at a future revision.
  private static final int UNANSWERED_TICKS_MAX = 1;
  private static final int SILENT_TICKS_MIN = 3;
  private static final int SILENT_TICKS_MAX = 300;

  private final Watches watches;
  private final WatchVerifier verifier;
  private final Requests requests;
  private boolean isScheduled;
  private boolean isChecking;
  private int silentTicks;
  private int unansweredTicks;
  private int ticksWithoutProgress;
  /// Doubles after each timeout, because a server can be silent while it reads history for a watch, and because on a
  /// slow link the answer can be behind large events.
  private int silentTicksAllowed = SILENT_TICKS_MIN;
  /// The revision of the last read.
  private long clusterRevision;

  WatchMonitor(Watches watches, WatchVerifier verifier, Requests requests) {
    this.watches = watches;
    this.verifier = verifier;
    this.requests = requests;
  }

  /// Ticks until no watch is open.
  void start() {
    if (!isScheduled) {
      isScheduled = true;
      requests.scheduler().after(TICK_NANOS, () -> watches.locked(this::tick));
    }
  }

  private void tick() {
    isScheduled = false;
    if (watches.all().isEmpty()) {
      return;
    }
    start();
    WatchStream stream = watches.stream();
    if (stream == null) {
      return;
    }
    unansweredTicks = stream.awaitsProgress() ? unansweredTicks + 1 : 0;
    if (unansweredTicks > UNANSWERED_TICKS_MAX) {
      watches.all().forEach(Watch::streamIsSilent);
    }
    boolean isOverdue = stream.isCreating() || stream.awaitsProgress() && stream.revision() < clusterRevision;
    silentTicks = isOverdue ? silentTicks + 1 : 0;
    if (silentTicks > silentTicksAllowed) {
      silentTicks = 0;
      silentTicksAllowed = Math.min(SILENT_TICKS_MAX, 2 * silentTicksAllowed);
      stream.abandon();
      watches.reconnect();
      return;
    }
    stream.requestProgress();
    verifier.startQueued();
    for (Watch watch : watches.all()) {
      if (!watch.isForLock() && !watch.needsVerification()) {
        watch.history().tick();
      }
    }
    if (++ticksWithoutProgress >= REVISION_CHECK_TICKS) {
      checkRevision();
    }
  }

  /// Notes an answer that `watch` has processed.
  void received(WatchStream stream, Watch watch, WatchAnswer answer) {
    silentTicks = 0;
    unansweredTicks = 0;
    if (answer.isProgress() || !stream.keepsIds()) {
      silentTicksAllowed = SILENT_TICKS_MIN;
    }
    if (answer.events().isEmpty() && answer.revision() < watch.position().seenRevision()) {
      checkRevision();
    } else if (answer.isProgress()) {
      ticksWithoutProgress = 0;
    }
  }

  private void checkRevision() {
    if (isChecking) {
      return;
    }
    Map<Watch, Long> seen = new LinkedHashMap<>();
    watches.all().forEach(watch -> seen.put(watch, watch.position().seenRevision()));
    List<Watch> standing = watches.all().stream().filter(Watch::isStanding).toList();
    if (standing.isEmpty()) {
      return;
    }
    isChecking = true;
    ticksWithoutProgress = 0;
    // the user may read a key that the user may watch
    Watch newest = standing.get(standing.size() - 1);
    Bytes key = newest.request().range().key();
    newest.keys()
        .ask(Get.of(KeyRange.of(key.isEmpty() ? KeyRange.all().key() : key)).only(Get.Detail.COUNT))
        .whenComplete((result, failure) -> watches.locked(() -> compare(seen, result)));
  }

  /// @param seen the revisions that the watches had seen before the read was sent
  /// @param result null if the read has failed
  private void compare(Map<Watch, Long> seen, @Nullable GetResult result) {
    isChecking = false;
    if (result == null) {
      return;
    }
    clusterRevision = result.revision();
    seen.forEach(
        (watch, revision) -> {
          if (result.revision() < revision) {
            String evidence = "its revision went back from " + revision + " to " + result.revision();
            watches.forget(watch, watch.position().restored(evidence));
          } else {
            watch.position().reached(result.revision());
          }
        });
  }
}
