package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// The registered instances of a service. The last list stays during an outage. It does not guarantee that an instance
/// is alive or reachable: a dead instance stays until its TTL ends.
///
/// ```java
/// ServiceDiscovery orders = ServiceDiscovery.open(etcd, "services/orders");
/// String address = orders.next().orElseThrow().address();
/// ```
///
/// Each list is a state that the store once had, except in the grace period after an outage or a restore. In that time,
/// an instance stays although its lease has ended, so that it can register again. An instance that leaves on purpose
/// goes at once.
///
/// It finds the instances of [ServiceRegistration] and of Go's `naming/endpoints`: all keys that begin with the name
/// and a slash. A key with another kind of value is left out, and reported as an [InvalidValueException].
public final class ServiceDiscovery extends BackgroundRecipe implements Follower {
  private static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(30);

  /// Runs for each snapshot, and must not block.
  interface Observer {
    void onSnapshot(Snapshot snapshot, boolean hasChanged);
  }

  final InstanceIndex index;
  final RangeFollower follower;
  private final Listeners<Snapshot> listeners = stateListeners();
  private final GracePeriod gracePeriod;
  private final Observer observer;
  /// Starts at random, so that new processes do not all call the same instance first.
  private final AtomicLong turn = new AtomicLong(etcd.scheduler().random().nextInt());

  ServiceDiscovery(Etcd etcd, String prefix, Duration grace, Observer observer) {
    super(etcd, "discovery", prefix.substring(0, prefix.length() - 1));
    this.observer = observer;
    this.index = new InstanceIndex(prefix, failures, log);
    this.gracePeriod = new GracePeriod(this, KeyRange.prefix(prefix), grace, this::update);
    this.follower = new RangeFollower(this, KeyRange.prefix(prefix), gracePeriod);
  }

  /// Returns when the present instances are known. There may be none. The grace period is 30 seconds.
  ///
  /// @throws dev.kvorum.client.RequestException if the cluster refuses, or does not answer in time
  public static ServiceDiscovery open(Etcd etcd, String service) {
    return open(etcd, service, DEFAULT_GRACE_PERIOD);
  }

  /// @param gracePeriod zero for lists that the store has had
  public static ServiceDiscovery open(Etcd etcd, String service, Duration gracePeriod) {
    ServiceDiscovery discovery = create(etcd, service, gracePeriod);
    discovery.startOrClose(discovery.follower::load);
    return discovery;
  }

  /// Like [#open(Etcd, String)], but returns at once. Until the first read, there is no instance, and no listener is
  /// called.
  public static ServiceDiscovery start(Etcd etcd, String service) {
    ServiceDiscovery discovery = create(etcd, service, DEFAULT_GRACE_PERIOD);
    discovery.startOrClose(discovery.follower::start);
    return discovery;
  }

  private static ServiceDiscovery create(Etcd etcd, String service, Duration gracePeriod) {
    return new ServiceDiscovery(etcd, ServiceCodec.prefix(service), gracePeriod, (snapshot, hasChanged) -> {});
  }

  /// An immutable list in the order of the IDs. This makes no request.
  public List<ServiceInstance> instances() {
    return index.instancesIn("");
  }

  /// The instances in turn (round robin); empty if there is none.
  public Optional<ServiceInstance> next() {
    List<ServiceInstance> all = instances();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(Math.floorMod(turn.getAndIncrement(), all.size())));
  }

  /// Calls `listener` with the present instances, and after each change. A slow listener skips to the newest list.
  public ListenerRegistration addListener(Consumer<? super List<ServiceInstance>> listener) {
    Objects.requireNonNull(listener, "listener");
    AtomicReference<List<ServiceInstance>> delivered = new AtomicReference<>();
    return listeners.add(
        changed -> {
          List<ServiceInstance> present = instances();
          if (!present.equals(delivered.getAndSet(present))) {
            listener.accept(present);
          }
        });
  }

  @Override
  public Optional<Exception> whyBehind() {
    return follower.whyBehind();
  }

  private void update(Snapshot snapshot) {
    observer.onSnapshot(snapshot, index.update(snapshot));
    listeners.publish(snapshot);
  }

  @Override
  void stop() {
    follower.closeWatches();
    gracePeriod.close();
    listeners.close();
  }
}
