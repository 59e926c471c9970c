package dev.kvorum.discovery;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.PrefixCache;
import dev.kvorum.recipes.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;

/// Answers the discovery clients from memory. The first question about a service, or about the names of all services,
/// starts a watch. Each change is published as a [HeartbeatEvent], on which Spring Cloud Gateway reads its routes.
final class ServiceCatalog implements AutoCloseable {
  /// From this number on, services without instances are forgotten, because names can come from requests.
  static final int SERVICES_MAX = 1_000;

  private final Etcd etcd;
  private final String prefix;
  private final ApplicationEventPublisher events;
  private final AtomicLong changes = new AtomicLong();
  private final Map<String, CompletableFuture<WatchedService>> services = new ConcurrentHashMap<>();
  private @Nullable CompletableFuture<PrefixCache> allKeys;

  ServiceCatalog(Etcd etcd, String prefix, ApplicationEventPublisher events) {
    this.etcd = etcd;
    this.prefix = prefix;
    this.events = events;
  }

  CompletableFuture<List<ServiceInstance>> instances(String service) {
    if (!InstanceRecords.isServiceName(service)) {
      return CompletableFuture.completedFuture(List.of());
    }
    CompletableFuture<WatchedService> watched = services.get(service);
    if (watched == null || watched.isCompletedExceptionally()) {
      if (services.size() >= SERVICES_MAX) {
        services.forEach(this::forgetIfEmpty);
      }
      Supplier<WatchedService> open = () -> new WatchedService(etcd, prefix, service, this::publishChange);
      watched = services.compute(service, (name, earlier) -> startUnlessUsable(earlier, open));
    }
    return watched.thenApply(WatchedService::instances);
  }

  /// Without a prefix, all keys of the cluster would have to be read. Then only the watched services are named.
  synchronized CompletableFuture<List<String>> names() {
    if (prefix.isEmpty()) {
      return CompletableFuture.completedFuture(services.keySet().stream().sorted().toList());
    }
    allKeys = startUnlessUsable(allKeys, this::watchAllKeys);
    return allKeys.thenApplyAsync(cache -> namesIn(cache.snapshot()), etcd.scheduler()::run);
  }

  @Override
  public synchronized void close() {
    services.values().forEach(watched -> watched.thenAccept(WatchedService::close));
    if (allKeys != null) {
      allKeys.thenAccept(PrefixCache::close);
    }
  }

  private <T> CompletableFuture<T> startUnlessUsable(@Nullable CompletableFuture<T> earlier, Supplier<T> open) {
    return earlier == null || earlier.isCompletedExceptionally()
        ? CompletableFuture.supplyAsync(open, etcd.scheduler()::run)
        : earlier;
  }

  private void forgetIfEmpty(String service, CompletableFuture<WatchedService> watched) {
    boolean isEmpty = watched.isCompletedExceptionally() || (watched.isDone() && watched.join().instances().isEmpty());
    if (isEmpty && services.remove(service, watched)) {
      watched.thenAccept(WatchedService::close);
    }
  }

  private PrefixCache watchAllKeys() {
    PrefixCache cache = PrefixCache.open(etcd, prefix);
    AtomicReference<List<String>> known = new AtomicReference<>(namesIn(cache.snapshot()));
    cache.addListener((snapshot, events) -> {
      List<String> names = namesIn(snapshot);
      if (!names.equals(known.getAndSet(names))) {
        publishChange();
      }
    });
    return cache;
  }

  private List<String> namesIn(Snapshot snapshot) {
    return snapshot.stream()
        .map(entry -> entry.key().text().substring(prefix.length()))
        .filter(key -> key.indexOf('/') > 0)
        .map(key -> key.substring(0, key.indexOf('/')))
        .distinct()
        .toList();
  }

  private void publishChange() {
    events.publishEvent(new HeartbeatEvent(this, changes.incrementAndGet()));
  }
}
