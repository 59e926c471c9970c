package dev.kvorum.recipes;

import dev.kvorum.client.Changes;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Keeps an outage of etcd from emptying the callers' lists. It stands between a [RangeFollower] of instances and their
/// users, and changes the snapshots only for some time after an outage or a restore. Thread-safe.
///
/// - A key with a lease stays if it vanishes, because its instance may need longer than this caller to reach etcd.
///   That ends at once if the instance has left on purpose: it has said so, or its lease still exists.
/// - A key with a lease stays hidden if a restore has brought it back, because its instance is probably gone.
final class GracePeriod implements RangeFollower.Observer {
  /// A shorter interruption ends no lease, and is common: a member restarts, or a token expires.
  private static final long OUTAGE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

  private final BackgroundRecipe recipe;
  private final Scheduler scheduler;
  private final long lengthNanos;
  private final Consumer<Snapshot> users;
  private final Departures departures;

  private Snapshot stored = Snapshot.EMPTY;
  private Snapshot shown = Snapshot.EMPTY;
  private boolean isInterrupted;
  private long interruptedNanos;
  private boolean isRunning;
  private long endNanos;
  /// A key with a later revision was written by an instance that has reached etcd after the outage.
  private long outageRevision;

  /// @param length zero to change nothing
  GracePeriod(BackgroundRecipe recipe, KeyRange range, Duration length, Consumer<Snapshot> users) {
    this.recipe = recipe;
    this.scheduler = recipe.etcd.scheduler();
    this.lengthNanos = requireLength(length).toNanos();
    this.users = users;
    this.departures = new Departures(recipe.etcd, range, this::drop);
  }

  static Duration requireLength(Duration length) {
    if (length.isNegative() || length.toDays() > 365) {
      throw new IllegalArgumentException("the grace period must be between zero and a year, not " + length);
    }
    return length;
  }

  @Override
  public synchronized void onInterruption() {
    if (!isInterrupted) {
      isInterrupted = true;
      interruptedNanos = scheduler.nanos();
    }
  }

  @Override
  public synchronized void onSilence() {
    startOrExtend();
  }

  @Override
  public synchronized void onSnapshot(Snapshot next) {
    long lastRevision = stored.revision();
    List<Event> events = isInterrupted || isRunning ? next.changesSince(stored) : List.of();
    boolean isNewRead = isInterrupted;
    isInterrupted = false;
    if (isNewRead && (isLongOutage() || events.stream().anyMatch(event -> isVanished(event) || isRestored(event)))) {
      startOrExtend();
    }
    if (isRunning) {
      List<KeyValue> kept = apply(isNewRead ? withoutRestored(events) : events, next.revision());
      departures.check(kept, isNewRead ? lastRevision + 1 : 0);
    } else {
      shown = next;
    }
    stored = next;
    users.accept(shown);
  }

  private boolean isLongOutage() {
    return scheduler.nanos() - interruptedNanos >= OUTAGE_NANOS_MIN;
  }

  private static boolean isVanished(Event event) {
    return event.kind() == Event.Kind.DELETE && event.previous() != null && canReturn(event.previous());
  }

  private static boolean canReturn(KeyValue key) {
    return key.lease() != 0 && !ServiceCodec.isLeaving(key);
  }

  /// The key is news, although its revision is not.
  private boolean isRestored(Event event) {
    return event.keyValue().lease() != 0 && event.keyValue().modRevision() <= stored.revision();
  }

  /// A restored key is better than no instance, so it is left out only if its service has a known instance.
  private List<Event> withoutRestored(List<Event> events) {
    Set<String> services = shown.stream().map(GracePeriod::serviceOf).collect(Collectors.toSet());
    return events.stream().filter(each -> !isRestored(each) || !services.contains(serviceOf(each.keyValue()))).toList();
  }

  private static String serviceOf(KeyValue instance) {
    String key = instance.key().text();
    return key.substring(0, key.lastIndexOf('/') + 1);
  }

  /// @return the keys that stay although they are deleted
  private List<KeyValue> apply(List<Event> events, long revision) {
    List<KeyValue> kept = new ArrayList<>();
    List<Event> passed = new ArrayList<>();
    for (Event event : events) {
      KeyValue last = shown.get(event.key()).orElse(null);
      if (event.kind() == Event.Kind.DELETE && last != null && canReturn(last)
          && last.modRevision() <= outageRevision) {
        kept.add(last);
      } else {
        passed.add(event);
      }
    }
    shown = shown.with(new Changes(revision, passed));
    return kept;
  }

  private synchronized void drop(KeyValue departed) {
    if (stored.get(departed.key()).isEmpty() && shown.get(departed.key()).isPresent()) {
      shown = shown.with(new Changes(shown.revision(), List.of(new Event(Event.Kind.DELETE, departed, null))));
      users.accept(shown);
    }
  }

  private void startOrExtend() {
    endNanos = scheduler.nanos() + lengthNanos;
    outageRevision = Math.max(outageRevision, stored.revision());
    if (!isRunning && lengthNanos > 0) {
      isRunning = true;
      scheduler.after(lengthNanos, this::endIfDue);
    }
  }

  /// No instance is dropped during the next outage.
  private synchronized void endIfDue() {
    if (recipe.isClosed() || recipe.etcd.isClosed()) {
      return;
    }
    long leftNanos = Math.max(endNanos - scheduler.nanos(), isInterrupted ? OUTAGE_NANOS_MIN : 0);
    if (leftNanos > 0) {
      scheduler.after(leftNanos, this::endIfDue);
      return;
    }
    isRunning = false;
    outageRevision = 0;
    departures.cancel();
    shown = stored;
    users.accept(shown);
  }

  synchronized void close() {
    departures.cancel();
  }
}
