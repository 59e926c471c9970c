package dev.kvorum.client;

import dev.kvorum.client.rpc.Calls;
import dev.kvorum.client.rpc.Cluster;
import java.time.Duration;
import java.util.Optional;

/// A client of an etcd cluster, theirs or ours. Make one, share it among all threads, and close it at the end.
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

  private Etcd(Requests requests) {
    this.requests = requests;
    this.watches = new Watches(requests);
  }

  /// @param endpoints of one member or several: `host:port`, or URLs
  public static Etcd connect(String... endpoints) {
    return connect(Settings.of(endpoints));
  }

  /// Connects in the background: that nobody is there shows when something is asked.
  public static Etcd connect(Settings settings) {
    Cluster cluster = new Cluster(settings.cluster());
    Etcd etcd = over(cluster, settings.patience());
    if (settings.learnsMembers()) {
      new MemberLearner(etcd.requests, cluster, settings.endpoints()).begin();
    }
    return etcd;
  }

  /// Over calls that exist, for those who make some themselves, too. Closing it closes them.
  ///
  /// @param patience for each request with all its repeats
  public static Etcd over(Calls calls, Duration patience) {
    return over(calls, Scheduler.REAL, patience);
  }

  /// The same with another clock and other threads.
  public static Etcd over(Calls calls, Scheduler scheduler, Duration patience) {
    return new Etcd(new Requests(calls, scheduler, patience));
  }

  public Keys keys() {
    return new Keys(requests);
  }

  /// Watches from now on: when this returns, nothing is missed any more.
  public Watch watch(KeyRange range) {
    return watch(WatchRequest.of(range));
  }

  /// @throws RequestException when no server takes it on, or none in time
  public Watch watch(WatchRequest request) {
    return watches.open(request, requests.patience());
  }

  public Leases leases() {
    return new Leases(requests);
  }

  /// Waits until the lock is held.
  ///
  /// @param name the lock owns all keys that begin with the name and a slash, so store no data there
  /// @param lease with which it is lost; it can hold each lock once. While it is in doubt, the wait goes on.
  /// @throws ForeignKeyException when an ordinary key under the lock's prefix blocks the lock
  /// @throws LeaseLostException when the lease ends before, or the waiter's key is deleted
  /// @throws RequestException when the cluster does not answer in time at the start; a waiter outlasts an outage
  public Lock lock(String name, Lease lease) throws InterruptedException {
    Optional<Lock> lock = Optional.empty();
    while (lock.isEmpty()) {
      lock = tryLock(name, lease, FOR_EVER);
    }
    return lock.get();
  }

  /// Waits for the lock as long as `patience` lasts; with zero, takes it only if it is free.
  public Optional<Lock> tryLock(String name, Lease lease, Duration patience) throws InterruptedException {
    return Optional.ofNullable(Place.await(keys(), watches, lease, name, Bytes.EMPTY, patience)).map(Lock::new);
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

  /// Ends all watches and whatever is under way. Leases that are still open are left to their time.
  @Override
  public void close() {
    requests.isClosed().set(true);
    watches.close();
    requests.calls().close();
  }
}
