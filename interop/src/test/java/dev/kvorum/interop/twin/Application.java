package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.rig.RigException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One client of a library. It watches what all applications of its library put, keeps a lease, holds a lock, and waits
/// for that lock a second time.
final class Application {
  static final int LEASES = 3;

  /// The lease ends in a long fault, and the lock outlasts it.
  private static final int LEASE_SECONDS = 7;

  private static final int LOCK_SECONDS = 30;

  private final Library library;
  private final int member;
  private final String endpoints;
  private final Driver driver;
  private final Map<Kind, Recorder> recorders = new EnumMap<>(Kind.class);
  /// What is final before the lock is released.
  private final Map<Kind, Observation> holdings = new EnumMap<>(Kind.class);
  private KeyValue lockKey = KeyValue.getDefaultInstance();
  private Set<Long> written = Set.of();
  private int puts;

  Application(Library library, int member, String endpoints, Driver driver, Consumer<String> log) {
    this.library = library;
    this.member = member;
    this.endpoints = endpoints;
    this.driver = driver;
    for (Kind kind : List.of(Kind.PUT, Kind.GET, Kind.WATCH, Kind.LEASE, Kind.HELD_LOCK, Kind.AWAITED_LOCK)) {
      recorders.put(kind, new Recorder(reply -> log.accept(activity(kind) + " " + reply)));
    }
  }

  static String watchedPrefix(Library library) {
    return "data/" + word(library) + "/";
  }

  void put(int bytes) {
    send(Kind.PUT, "put " + watchedPrefix(library) + member + "/" + puts++ + " " + bytes);
  }

  void get() {
    send(Kind.GET, "get " + key(Kind.LEASE));
  }

  void watch() {
    send(Kind.WATCH, "watch " + watchedPrefix(library));
  }

  void keepLeaseAndLock() {
    send(Kind.LEASE, "lease " + key(Kind.LEASE) + " " + LEASE_SECONDS);
    send(Kind.HELD_LOCK, "lock " + key(Kind.HELD_LOCK) + " " + LOCK_SECONDS);
  }

  /// Whether all commands before the fault are answered, except the wait for the lock.
  ///
  /// @throws RigException if one has failed
  boolean isReady() {
    recorders.forEach(
        (kind, recorder) -> {
          if (recorder.end() != null) {
            throw new RigException(activity(kind) + " has failed before the fault: " + recorder.end());
          }
        });
    return recorders.keySet().stream().allMatch(kind -> kind == Kind.AWAITED_LOCK || recorder(kind).hasAllAnswers());
  }

  /// Whether all puts and gets have ended.
  boolean hasResponses() {
    return recorder(Kind.PUT).hasAllAnswers() && recorder(Kind.GET).hasAllAnswers();
  }

  /// @param keys all keys of the cluster, once the application holds its lock
  void awaitLock(List<KeyValue> keys) {
    lockKey = find(keys, key(Kind.HELD_LOCK)).getFirst();
    Recorder waiter = recorder(Kind.AWAITED_LOCK);
    Driver.Replies replies = waiter.expect();
    driver.send(
        endpoints,
        "lock " + key(Kind.HELD_LOCK) + " " + LOCK_SECONDS,
        (outcome, text) -> {
          // The wait ends with the lock. The twin that plays first then keeps it for longer.
          if (waiter.served() == 0) {
            replies.accept(outcome, text);
          }
        });
  }

  void timeOutages(boolean isOn) {
    List.of(Kind.PUT, Kind.GET, Kind.WATCH).forEach(kind -> recorder(kind).timeOutages(isOn));
  }

  BooleanSupplier nextSuccess(Kind kind) {
    return recorder(kind).nextSuccess();
  }

  /// Judges the lease and the held lock, and notes which events the watch must get.
  ///
  /// @param keys all keys of the cluster, after the recovery
  /// @return the lease whose revocation releases the lock
  long finish(List<KeyValue> keys) {
    written = find(keys, watchedPrefix(library)).stream().map(KeyValue::getModRevision).collect(Collectors.toSet());
    holdings.put(Kind.LEASE, observe(Kind.LEASE, find(keys, key(Kind.LEASE)).isEmpty() ? "its key is gone" : null));
    holdings.put(Kind.HELD_LOCK, observe(Kind.HELD_LOCK, keys.contains(lockKey) ? null : "its key is gone"));
    return lockKey.getLease();
  }

  /// After [#finish]. Whether nothing is left that a late answer or event could change.
  boolean isSettled() {
    Recorder watch = recorder(Kind.WATCH);
    return recorders.values().stream().allMatch(Recorder::hasAllAnswers)
        && (watch.end() != null || watch.missingEvents(written) == 0);
  }

  /// When the watch has got each revision.
  Map<Long, Long> eventNanos() {
    return recorder(Kind.WATCH).eventNanos();
  }

  /// After [#finish]. The keys have no library. A watch that has ended has no latencies, because it counts as lost.
  ///
  /// @param firstNanos when any application has first got each revision
  /// @param isTimed selects the requests and events by their start
  Map<Activity, List<Duration>> latencies(Map<Long, Long> firstNanos, LongPredicate isTimed) {
    Map<Long, Long> ownNanos = eventNanos();
    List<Duration> delays = new ArrayList<>();
    for (long revision : recorder(Kind.WATCH).end() == null ? written : Set.<Long>of()) {
      Long first = firstNanos.get(revision);
      Long own = ownNanos.get(revision);
      if (first != null && isTimed.test(first)) {
        delays.add(own == null ? Latencies.NEVER : Duration.ofNanos(own - first));
      }
    }
    return Map.of(
        new Activity(null, member, Kind.PUT), recorder(Kind.PUT).latencies(isTimed),
        new Activity(null, member, Kind.GET), recorder(Kind.GET).latencies(isTimed),
        new Activity(null, member, Kind.WATCH), delays);
  }

  /// After [#finish]. Late answers and events can still improve the result.
  Map<Activity, Observation> observations() {
    Map<Kind, Observation> all = new EnumMap<>(holdings);
    all.put(Kind.PUT, recorder(Kind.PUT).observe(null));
    all.put(Kind.GET, recorder(Kind.GET).observe(null));
    long missing = recorder(Kind.WATCH).missingEvents(written);
    String deafness = missing == 0 ? null : "it has missed " + missing + " of " + written.size() + " events";
    all.put(Kind.WATCH, observe(Kind.WATCH, deafness));
    boolean hasLock = recorder(Kind.AWAITED_LOCK).served() > 0;
    all.put(Kind.AWAITED_LOCK, observe(Kind.AWAITED_LOCK, hasLock ? null : "it still waits"));
    Map<Activity, Observation> observations = new LinkedHashMap<>();
    all.forEach((kind, observation) -> observations.put(activity(kind), observation));
    return observations;
  }

  /// @param silentLoss a loss that the library may not have reported
  private Observation observe(Kind kind, @Nullable String silentLoss) {
    String end = recorder(kind).end();
    return recorder(kind).observe(end == null ? silentLoss : end);
  }

  private void send(Kind kind, String command) {
    driver.send(endpoints, command, recorder(kind).expect());
  }

  private Recorder recorder(Kind kind) {
    return Objects.requireNonNull(recorders.get(kind));
  }

  private Activity activity(Kind kind) {
    return new Activity(library, member, kind);
  }

  private String key(Kind kind) {
    return activity(kind).toString().replace(' ', '/');
  }

  private static List<KeyValue> find(List<KeyValue> keys, String part) {
    return keys.stream().filter(key -> key.getKey().toStringUtf8().contains(part)).toList();
  }
}
