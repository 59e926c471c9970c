package dev.kvorum.discovery;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.rpc.Backoff;
import dev.kvorum.recipes.ServiceInstance;
import dev.kvorum.recipes.ServiceRegistration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/// Keeps each instance in etcd that is registered and not out of service. If etcd does not take an instance, the first
/// call throws, and the registry tries again until the instance is deregistered.
final class EtcdServiceRegistry implements ServiceRegistry<Registration>, AutoCloseable {
  /// Not `System.Logger`, whose lines are lost during the shutdown of the JVM.
  private static final Log LOG = LogFactory.getLog(EtcdServiceRegistry.class);

  private record Key(String service, String id) {
    static Key of(Registration registration) {
      return new Key(registration.getServiceId(), InstanceRecords.idOf(registration));
    }

    @Override
    public String toString() {
      return service + "/" + id;
    }
  }

  private final Etcd etcd;
  private final DiscoveryProperties properties;
  private final Map<Key, ServiceInstance> registered = new HashMap<>();
  private final Set<Key> outOfService = new HashSet<>();
  private final Map<Key, ServiceRegistration> stored = new HashMap<>();

  /// The instances with an attempt that runs or is scheduled. An attempt does not hold this object's monitor.
  private final Set<Key> pending = new HashSet<>();
  private volatile boolean hasStored;

  EtcdServiceRegistry(Etcd etcd, DiscoveryProperties properties) {
    this.etcd = etcd;
    this.properties = properties;
  }

  /// Whether an instance has ever been in etcd.
  boolean hasStored() {
    return hasStored;
  }

  @Override
  public void register(@Nullable Registration registration) {
    Key key = Key.of(Objects.requireNonNull(registration, "registration"));
    ServiceInstance instance = InstanceRecords.toRecord(registration);
    synchronized (this) {
      updateMetadata(registration);
      if (!instance.equals(registered.put(key, instance))) {
        remove(key);
      }
    }
    update(key);
  }

  /// Changes an instance that is registered at the same address, without a gap.
  synchronized void updateMetadata(Registration registration) {
    Key key = Key.of(registration);
    ServiceInstance next = InstanceRecords.toRecord(registration);
    ServiceInstance before = registered.get(key);
    if (before != null && before.address().equals(next.address()) && !before.equals(next)) {
      registered.put(key, next);
      Optional.ofNullable(stored.get(key)).ifPresent(kept -> kept.updateMetadata(next.metadata()));
    }
  }

  @Override
  public synchronized void deregister(@Nullable Registration registration) {
    Key key = Key.of(Objects.requireNonNull(registration, "registration"));
    registered.remove(key);
    remove(key);
  }

  /// @param status `UP`, or `OUT_OF_SERVICE` or `DOWN` to take the instance out of etcd until it is set `UP` again
  @Override
  public void setStatus(Registration registration, String status) {
    Key key = Key.of(registration);
    synchronized (this) {
      switch (status.toUpperCase(Locale.ROOT)) {
        case "UP" -> outOfService.remove(key);
        case "OUT_OF_SERVICE", "DOWN" -> outOfService.add(key);
        default -> throw new IllegalArgumentException("the status must be UP, OUT_OF_SERVICE or DOWN, not " + status);
      }
    }
    update(key);
  }

  @Override
  @SuppressWarnings("unchecked")
  public synchronized <T> T getStatus(Registration registration) {
    Key key = Key.of(registration);
    ServiceRegistration kept = stored.get(key);
    if (outOfService.contains(key)) {
      return (T) "OUT_OF_SERVICE";
    }
    return (T) (kept != null && kept.isRegistered() ? "UP" : "DOWN");
  }

  @Override
  public synchronized void close() {
    registered.clear();
    List.copyOf(stored.keySet()).forEach(this::remove);
  }

  private void update(Key key) {
    ServiceInstance instance = beginAttempt(key);
    if (instance == null) {
      return;
    }
    try {
      String service = properties.prefix() + key.service();
      endAttempt(key, instance, ServiceRegistration.register(etcd, service, instance, properties.ttl()));
    } catch (RequestException e) {
      etcd.scheduler().after(Backoff.NANOS_MAX, () -> retry(key));
      throw new IllegalStateException("Cannot register " + properties.prefix() + key + ": " + e.getMessage(), e);
    }
    update(key); // the instance can have changed meanwhile
  }

  /// @return the instance to store, or null if there is nothing to do
  private synchronized @Nullable ServiceInstance beginAttempt(Key key) {
    if (outOfService.contains(key)) {
      remove(key);
      return null;
    }
    ServiceInstance instance = registered.get(key);
    return instance != null && !stored.containsKey(key) && pending.add(key) ? instance : null;
  }

  private synchronized void endAttempt(Key key, ServiceInstance instance, ServiceRegistration made) {
    pending.remove(key);
    stored.put(key, made);
    hasStored = true;
    LOG.info("Registered " + properties.prefix() + key + " in etcd, at " + instance.address());
    if (!instance.equals(registered.get(key))) {
      remove(key);
    }
  }

  private void retry(Key key) {
    synchronized (this) {
      pending.remove(key);
    }
    try {
      update(key);
    } catch (IllegalStateException e) {
      LOG.debug(e.getMessage());
    }
  }

  private void remove(Key key) {
    ServiceRegistration kept = stored.remove(key);
    if (kept != null) {
      LOG.info("Deregistering " + properties.prefix() + key);
      kept.close();
    }
  }
}
