package dev.kvorum.client;

import dev.kvorum.client.rpc.Calls;
import dev.kvorum.client.rpc.Cluster;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;

/// A client of an etcd or Kvorum cluster. Create one client, share it among all threads, and close it at the end.
/// Callbacks run with the context class loader of the thread that has created the client.
///
/// ```java
/// try (Etcd etcd = Etcd.connect("localhost:2379")) {
///   etcd.keys().put("greeting", "hello");
///   System.out.println(etcd.keys().get("greeting").orElseThrow().text());
/// }
/// ```
public final class Etcd implements AutoCloseable {
  private static final Duration FOR_EVER = Duration.ofDays(1_000);

  private final Requests requests;
  private final Watches watches;
  private final boolean isView;

  private Etcd(Requests requests, Watches watches, boolean isView) {
    this.requests = requests;
    this.watches = watches;
    this.isView = isView;
  }

  /// @param endpoints the addresses of one or more members, each as `host:port` or as a URL
  public static Etcd connect(String... endpoints) {
    return connect(Settings.of(endpoints));
  }

  /// Connects in the background. An unreachable cluster is reported by the first request.
  public static Etcd connect(Settings settings) {
    return connect(settings, ClientOptions.defaults());
  }

  /// Like [#connect(Settings)], with a namespace, keep-alive settings or listeners.
  public static Etcd connect(Settings settings, ClientOptions options) {
    Scheduler scheduler = new ApplicationScheduler(Scheduler.REAL);
    Telemetry telemetry = options.telemetry(scheduler);
    Cluster cluster = new Cluster(options.applyTo(settings.cluster()), telemetry);
    Requests requests = new Requests(cluster, scheduler, settings.patience(), telemetry).in(options.namespace());
    if (settings.learnsMembers()) {
      new MemberLearner(requests, cluster, settings.endpoints()).begin();
    }
    return new Etcd(requests, new Watches(requests), false);
  }

  /// Creates a client on an existing gRPC transport, which the application may also use directly. Closing the client
  /// closes `calls`.
  ///
  /// @param patience the timeout of each request, including its retries
  public static Etcd over(Calls calls, Duration patience) {
    return over(calls, Scheduler.REAL, patience);
  }

  /// Like [#over(Calls, Duration)], with the clock and the threads of `scheduler`.
  public static Etcd over(Calls calls, Scheduler scheduler, Duration patience) {
    Requests requests = new Requests(calls, new ApplicationScheduler(scheduler), patience);
    return new Etcd(requests, new Watches(requests), false);
  }

  /// The time limit of each request, with all its retries.
  public Duration timeout() {
    return requests.patience();
  }

  /// A view of this client with another time limit for each request. Closing the view does nothing.
  public Etcd withTimeout(Duration timeout) {
    return new Etcd(requests.within(Settings.checkedTimeout(timeout)), watches, true);
  }

  /// A view that adds `prefix` to all keys that it sends, and removes it from all keys that it returns, like Go's
  /// package `namespace`. No separator is added, so the prefix usually ends with a slash. Views can be nested.
  ///
  /// The prefix applies to keys, conditions, watches, locks and elections. So the guard of a lock holds only in the
  /// lock's namespace. Revisions, compaction, lease IDs, members and permissions are those of the whole cluster.
  ///
  /// The view shares the connections of this client and ends with this client. Closing the view does nothing.
  public Etcd namespace(String prefix) {
    return namespace(Bytes.of(prefix));
  }

  /// Like [#namespace(String)], for a prefix that is not text.
  public Etcd namespace(Bytes prefix) {
    Namespace nested = requests.namespace().nested(prefix);
    return new Etcd(requests.in(nested), watches, true);
  }

  /// The clock and the threads of this client, for libraries that build on it and must follow a test's manual clock.
  public Scheduler scheduler() {
    return requests.scheduler();
  }

  public boolean isClosed() {
    return requests.isClosed().get();
  }

  public Keys keys() {
    return new Keys(requests);
  }

  /// Starts a watch on `range`. The watch delivers every change that is made after this method returns.
  public Watch watch(KeyRange range) {
    return watch(WatchRequest.of(range));
  }

  /// @throws RequestException if the server refuses the watch, or no server confirms it within the timeout
  public Watch watch(WatchRequest request) {
    return watches.open(requests.namespace(), request, requests.patience());
  }

  /// Like [#watch(WatchRequest)], but calls `listener` on `executor`. With `Runnable::run`, the calls are made on a
  /// thread of the client, which they may block. If the executor rejects a task, the watch ends with an error.
  public Subscription watch(WatchRequest request, Executor executor, WatchListener listener) {
    Objects.requireNonNull(executor, "executor");
    Objects.requireNonNull(listener, "listener");
    return new Subscription(watch(request), scheduler(), executor, listener);
  }

  public Leases leases() {
    return new Leases(requests);
  }

  /// Waits until the lock is held.
  ///
  /// @param name the lock owns all keys that begin with the name and a slash, so store no data there
  /// @param lease the lease of the lock's key. The lock is lost when the lease ends. A lease cannot hold or wait for
  ///     the same lock twice at a time. While the lease is [Lease.Hold#DOUBTFUL], the wait continues.
  /// @throws ForeignKeyException when an ordinary key under the lock's prefix blocks the lock
  /// @throws LeaseLostException if the lease ends during the wait, or the waiter's key is deleted
  /// @throws RequestException if the cluster does not answer in time at the start; a later outage does not end the wait
  public Lock lock(String name, Lease lease) throws InterruptedException {
    Optional<Lock> lock = Optional.empty();
    while (lock.isEmpty()) {
      lock = tryLock(name, lease, FOR_EVER);
    }
    return lock.get();
  }

  /// Waits for the lock for at most `patience`. With zero, takes the lock only if it is free.
  public Optional<Lock> tryLock(String name, Lease lease, Duration patience) throws InterruptedException {
    return tryLock(LockRequest.exclusive(name), lease, patience);
  }

  /// Like [#tryLock(String, Lease, Duration)], for a read lock, a write lock or a permit of a semaphore.
  public Optional<Lock> tryLock(LockRequest request, Lease lease, Duration timeout) throws InterruptedException {
    return Optional.ofNullable(Place.await(keys(), watches, lease, request, timeout)).map(Lock::new);
  }

  public Election election(String name) {
    return new Election(keys(), watches, name);
  }

  public Members members() {
    return new Members(requests);
  }

  public Maintenance maintenance() {
    return new Maintenance(requests);
  }

  public Users users() {
    return new Users(requests);
  }

  /// Ends all watches and running requests. Open leases are not revoked; they expire.
  @Override
  public void close() {
    if (isView) {
      return;
    }
    requests.isClosed().set(true);
    watches.close();
    requests.calls().close();
  }
}
