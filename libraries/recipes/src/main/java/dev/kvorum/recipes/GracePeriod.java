package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Keeps an outage of etcd from emptying the callers' lists. It stands between a [RangeFollower] of instances and their
/// users, and delays two kinds of changes for some time after an outage or a restore. Thread-safe.
///
/// - The deletion of a key with a lease, because its instance may need longer than this caller to reach etcd. The delay
///   ends if the instance has left on purpose: see [Departures].
/// - A key with a lease that a restore has brought back, because its instance is probably gone. The delay ends if the
///   service has no other instance.
///
/// Only the time in which the caller is connected counts. A later outage does not extend the delay of a key.
final class GracePeriod implements RangeFollower.Observer {
  /// A shorter interruption ends no lease, and is common: a member restarts, or a token expires.
  private static final long OUTAGE_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);
  /// Also the time between two reports of a silent server.
  private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final BackgroundRecipe recipe;
  private final Scheduler scheduler;
  private final long lengthNanos;
  private final Consumer<Snapshot> users;
  private final Departures departures;

  private Snapshot stored = Snapshot.EMPTY;
  private Snapshot shown = Snapshot.EMPTY;
  /// The keys in which these two differ, with the end of each delay.
  private final Map<Bytes, Long> delayed = new HashMap<>();
  private boolean isFromFile;
  private boolean isInterrupted;
  private long interruptedNanos;
  /// The sum of the interruptions and silences that are over.
  private long lostNanos;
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

  /// A clock that runs only while the caller is connected.
  private long connectedNanos() {
    return (isInterrupted ? interruptedNanos : scheduler.nanos()) - lostNanos;
  }

  @Override
  public synchronized void onEarlierCopy() {
    isFromFile = true;
    onInterruption();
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
    lostNanos += TICK_NANOS;
    startOrExtend();
  }

  @Override
  public synchronized void onSnapshot(Snapshot next) {
    if (isInterrupted) {
      applyNewRead(next);
    } else if (isRunning) {
      apply(next, next.changesSince(stored), this::isKept, 0);
    }
    stored = next;
    publish();
  }

  private void applyNewRead(Snapshot next) {
    long outageNanos = scheduler.nanos() - interruptedNanos;
    lostNanos += outageNanos;
    isInterrupted = false;
    List<Event> events = next.changesSince(stored);
    if (outageNanos >= OUTAGE_NANOS_MIN || events.stream().anyMatch(event -> isVanished(event) || isRestored(event))) {
      startOrExtend();
    }
    // A file can be old, so it counts only for a service that would have no instance.
    Set<String> exact = isFromFile ? servicesIn(next) : Set.of();
    isFromFile = false;
    if (isRunning) {
      Predicate<Event> isDelayed = each -> (isKept(each) || isRestored(each)) && !exact.contains(serviceOf(each.key()));
      apply(next, events, isDelayed, stored.revision() + 1);
      showHiddenKeysOfEmptyServices();
    }
  }

  private static boolean isVanished(Event event) {
    return event.kind() == Event.Kind.DELETE && event.previous() != null && canReturn(event.previous());
  }

  private static boolean canReturn(KeyValue key) {
    return key.lease() != 0 && !ServiceCodec.isLeaving(key);
  }

  private boolean isKept(Event event) {
    return event.kind() == Event.Kind.DELETE
        && shown.get(event.key()).filter(last -> canReturn(last) && last.modRevision() <= outageRevision).isPresent();
  }

  /// The key is news, although its revision is not.
  private boolean isRestored(Event event) {
    return event.keyValue().lease() != 0 && event.keyValue().modRevision() <= stored.revision();
  }

  /// @param firstMissed see [Departures#check]
  private void apply(Snapshot next, List<Event> events, Predicate<Event> isDelayed, long firstMissed) {
    List<KeyValue> kept = new ArrayList<>();
    List<Bytes> passed = new ArrayList<>();
    for (Event event : events) {
      if (!isDelayed.test(event)) {
        passed.add(event.key());
      } else {
        delayed.putIfAbsent(event.key(), endNanos);
        shown.get(event.key()).filter(last -> event.kind() == Event.Kind.DELETE).ifPresent(kept::add);
      }
    }
    stored = next;
    show(passed);
    departures.check(kept, firstMissed);
  }

  /// Ends the delay of these keys, and of the hidden keys of each service that is then without an instance.
  private void show(List<Bytes> keys) {
    int sizeBefore = shown.size();
    keys.forEach(this::endDelay);
    if (shown.size() < sizeBefore) {
      showHiddenKeysOfEmptyServices();
    }
  }

  private void showHiddenKeysOfEmptyServices() {
    List<Bytes> hidden = delayed.keySet().stream().filter(key -> shown.get(key).isEmpty()).toList();
    Set<String> served = hidden.isEmpty() ? Set.of() : servicesIn(shown);
    hidden.stream().filter(key -> !served.contains(serviceOf(key))).forEach(this::endDelay);
  }

  /// Gives the key the state that it has in the store.
  private void endDelay(Bytes key) {
    delayed.remove(key);
    shown = shown.withKeyOf(stored, key);
  }

  private static Set<String> servicesIn(Snapshot instances) {
    return instances.stream().map(each -> serviceOf(each.key())).collect(Collectors.toSet());
  }

  private static String serviceOf(Bytes key) {
    String text = key.text();
    return text.substring(0, text.lastIndexOf('/') + 1);
  }

  private void publish() {
    shown = delayed.isEmpty() ? stored : shown;
    users.accept(shown);
  }

  private synchronized void drop(KeyValue departed) {
    if (delayed.containsKey(departed.key()) && stored.get(departed.key()).isEmpty()) {
      show(List.of(departed.key()));
      publish();
    }
  }

  private void startOrExtend() {
    endNanos = connectedNanos() + lengthNanos;
    outageRevision = Math.max(outageRevision, stored.revision());
    if (!isRunning && lengthNanos > 0) {
      isRunning = true;
      scheduler.after(TICK_NANOS, this::tick);
    }
  }

  private synchronized void tick() {
    if (recipe.isClosed() || recipe.etcd.isClosed()) {
      return;
    }
    long now = connectedNanos();
    List<Bytes> due =
        delayed.entrySet().stream().filter(each -> now - each.getValue() >= 0).map(Map.Entry::getKey).toList();
    if (!due.isEmpty()) {
      show(due);
      publish();
    }
    isRunning = now - endNanos < 0 || !delayed.isEmpty();
    if (isRunning) {
      scheduler.after(TICK_NANOS, this::tick);
    } else {
      outageRevision = 0;
      departures.cancel();
    }
  }

  synchronized void close() {
    departures.cancel();
  }
}
