package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The registered instances of a service. Each list is a state that the store once had, and the last list stays during
/// an outage. It does not guarantee that an instance is alive or reachable: a dead instance stays until its TTL ends.
///
/// ```java
/// ServiceDiscovery orders = ServiceDiscovery.open(etcd, "services/orders");
/// String address = orders.next().orElseThrow().address();
/// ```
///
/// It finds the instances of [ServiceRegistration] and of Go's `naming/endpoints`: all keys that begin with the name
/// and a slash. A key with another kind of value is left out, and reported as an [InvalidValueException].
public final class ServiceDiscovery extends BackgroundRecipe {
  private final Listeners<Snapshot> listeners = stateListeners();
  private final String prefix;
  private final RangeFollower follower;
  /// Starts at random, so that new processes do not all call the same instance first.
  private final AtomicLong turn = new AtomicLong(etcd.scheduler().random().nextInt());

  /// Guards itself and the writes of the next two fields.
  private final Map<Bytes, ServiceInstance> byKey = new TreeMap<>();
  private Snapshot applied = Snapshot.EMPTY;
  /// Built on demand, so that a burst of registrations does not copy all instances for each of them.
  private volatile @Nullable List<ServiceInstance> instances;

  private ServiceDiscovery(Etcd etcd, String service) {
    super(etcd, "discovery", service);
    this.prefix = ServiceCodec.prefix(service);
    this.follower = new RangeFollower(this, KeyRange.prefix(prefix), this::update);
  }

  /// Returns when the present instances are known. There may be none.
  ///
  /// @throws dev.kvorum.client.RequestException if the cluster refuses, or does not answer in time
  public static ServiceDiscovery open(Etcd etcd, String service) {
    ServiceDiscovery discovery = new ServiceDiscovery(etcd, service);
    discovery.startOrClose(discovery.follower::load);
    return discovery;
  }

  /// An immutable list in the order of the IDs. This makes no request.
  public List<ServiceInstance> instances() {
    List<ServiceInstance> known = instances;
    if (known == null) {
      synchronized (byKey) {
        known = List.copyOf(byKey.values());
        instances = known;
      }
    }
    return known;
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

  private void update(Snapshot snapshot) {
    synchronized (byKey) {
      snapshot.changesSince(applied).forEach(this::apply);
      applied = snapshot;
      instances = null;
    }
    listeners.publish(snapshot);
  }

  private void apply(Event event) {
    byKey.remove(event.key());
    try {
      if (event.kind() == Event.Kind.PUT) {
        byKey.put(event.key(), ServiceCodec.decode(prefix, event.keyValue()));
      }
      failures.clear(event.key());
    } catch (InvalidValueException e) {
      failures.report(event.key(), e);
    }
  }

  @Override
  void stop() {
    follower.closeWatch();
    listeners.close();
  }
}
