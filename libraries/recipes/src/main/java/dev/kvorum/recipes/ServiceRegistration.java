package dev.kvorum.recipes;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Put;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Keeps one instance of a service registered until [#close]. It registers again after a lost lease, a deleted or
/// overwritten key, a restore or an outage. The key of a dead process ends after the TTL. It does not guarantee that
/// the instance is listed without gaps, and it does not check that the instance works.
///
/// ```java
/// try (ServiceRegistration registration = ServiceRegistration.register(etcd, "services/orders", "10.0.0.7:8080")) {
///   server.awaitTermination();
/// }
/// ```
///
/// A new registration takes over the key of an older one with the same ID, as a restarted process needs. If the older
/// one still runs, it reports a failure, and registers again when the key is free. The user needs the rights to read
/// and to write the key.
public final class ServiceRegistration extends BackgroundRecipe {
  private static final String ADVICE = "give each instance of a service its own ID";

  private final Bytes key;
  private final Duration ttl;
  private final RetryingTask repair = new RetryingTask(this, etcd.scheduler()::run, this::repair);
  private final RangeFollower follower;
  private final ServiceInstance instance;
  private volatile Bytes value;
  private volatile @Nullable OwnedLease lease;

  private ServiceRegistration(Etcd etcd, String key, ServiceInstance instance, Duration ttl) {
    super(etcd, "registration", key);
    this.key = Bytes.of(key);
    this.ttl = OwnedLease.requireTtl(ttl);
    this.instance = instance;
    this.value = ServiceCodec.encode(instance);
    this.follower = new RangeFollower(this, KeyRange.of(key), changed -> repair.request());
  }

  /// With the address as the ID, and a TTL of ten seconds.
  public static ServiceRegistration register(Etcd etcd, String service, String address) {
    return register(etcd, service, ServiceInstance.of(address));
  }

  /// With a TTL of ten seconds.
  public static ServiceRegistration register(Etcd etcd, String service, ServiceInstance instance) {
    return register(etcd, service, instance, OwnedLease.DEFAULT_TTL);
  }

  /// Returns when the instance is registered.
  ///
  /// @param ttl how long the key outlives this process, in whole seconds
  /// @throws RequestException if the cluster refuses, or does not answer in time
  public static ServiceRegistration register(Etcd etcd, String service, ServiceInstance instance, Duration ttl) {
    String key = ServiceCodec.prefix(service) + Names.require(instance.id(), "the ID of the instance");
    ServiceRegistration registration = new ServiceRegistration(etcd, key, instance, ttl);
    registration.startOrClose(registration::start);
    return registration;
  }

  /// Whether the instance is registered, as far as this process can know.
  public boolean isRegistered() {
    OwnedLease own = lease;
    return own != null
        && !etcd.isClosed()
        && own.lease().hold() == Lease.Hold.SURE
        && follower.snapshot().get(key).filter(found -> found.lease() == own.lease().id()).isPresent();
  }

  /// Replaces the metadata. The key is written in the background.
  public void updateMetadata(Map<String, String> metadata) {
    if (isClosed()) {
      throw new IllegalStateException("the registration is closed");
    }
    value = ServiceCodec.encode(instance.withMetadata(metadata));
    repair.request();
  }

  private void start() {
    OwnedLease first = new OwnedLease(etcd, ttl);
    lease = first;
    KeyValue replaced = etcd.keys().repeating().run(Put.of(key, value).lease(first.lease()).withPrevious()).previous();
    if (replaced != null && replaced.lease() != 0 && !addressIn(replaced).equals(instance.address())) {
      log.warn("taking this ID over from " + addressIn(replaced) + ". If that instance still runs, " + ADVICE);
    }
    follower.load();
    first.lease().onChange(hold -> repair.request());
  }

  /// Makes the key what it should be. It runs after each change of the key, the lease or the metadata.
  private void repair() {
    Lease own = liveLease();
    Put put = Put.of(key, value).lease(own);
    KeyValue found = etcd.keys().run(Get.of(KeyRange.of(key))).first().orElse(null);
    if (found != null && found.lease() != 0 && found.lease() != own.id()) {
      throw new RecipeException(
          "another registration has this ID, at " + addressIn(found) + " with the lease "
              + Long.toHexString(found.lease()) + ". Callers do not find " + instance.address() + ": " + ADVICE);
    }
    if (found == null || found.lease() == 0 || !Objects.equals(found.value(), put.value())) {
      Condition isUnchanged = found == null ? Condition.absent(key) : Condition.unchanged(found);
      try {
        // If the condition fails, the key has changed again, and the follower requests the next repair.
        etcd.keys().repeating().run(Txn.when(isUnchanged).then(put));
      } catch (RequestException e) {
        if (e.error() == EtcdError.LEASE_NOT_FOUND) {
          own.abandon();
        }
        throw e;
      }
    }
    repair.succeeded();
  }

  private static String addressIn(KeyValue found) {
    try {
      return ServiceCodec.decode("", found, warning -> {}).address();
    } catch (InvalidValueException e) {
      return "an unknown address";
    }
  }

  private Lease liveLease() {
    OwnedLease own = lease;
    if (own == null || own.lease().hold() == Lease.Hold.LOST) {
      own = new OwnedLease(etcd, ttl);
      lease = own;
      if (isClosed()) { // stop() may have seen the previous lease
        own.end();
        throw new IllegalStateException("the registration is closed");
      }
      own.lease().onChange(hold -> repair.request());
    }
    return own.lease();
  }

  /// Tells callers that the key ends on purpose, so that they do not keep it for a [GracePeriod].
  private Txn notice(Lease own) {
    Condition isOwn = new Condition(KeyRange.of(key), Condition.Subject.LEASE, Condition.Relation.EQUAL, own.id());
    return Txn.when(isOwn).then(Put.of(key, ServiceCodec.leaving(value)).lease(own));
  }

  @Override
  void stop() {
    follower.closeWatches();
    OwnedLease own = lease;
    if (own != null) {
      own.closeAfter(notice(own.lease()));
    }
  }
}
