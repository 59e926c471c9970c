package dev.kvorum.recipes;

import dev.kvorum.client.Etcd;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The instances of any service under a root, as [ServiceDiscovery] has them for one service. It suits a gateway or a
/// load balancer, which learns the names of the services from requests.
///
/// The first question about a service begins to follow that service. After a question about the [#names], or about
/// many services, one watch follows the whole root, if the user may read it. Answers then come from memory, as
/// completed futures. A first question fails if the cluster refuses, or does not answer in time.
public final class ServiceCatalog implements Follower, AutoCloseable {
  /// Beyond this number of services, the root is followed.
  private static final int SEPARATE_SERVICES_MAX = 32;
  /// From this number on, services without instances are forgotten, because names can come from requests.
  static final int SERVICES_MAX = 1_000;

  private final Etcd etcd;
  private final String prefix;
  private final Duration gracePeriod;
  private final @Nullable SnapshotFile file;
  private final Listeners<Boolean> listeners;
  /// Parts are added under the monitor of this object, so that [#close] misses none.
  private final Map<String, CatalogPart> services = new ConcurrentHashMap<>();
  private volatile @Nullable CatalogPart root;
  private volatile boolean isClosed;

  private ServiceCatalog(Etcd etcd, String root, Duration gracePeriod, @Nullable SnapshotFile file) {
    this.etcd = etcd;
    this.listeners = new Listeners<>(etcd.scheduler(), new RecipeLog("catalog", root), 1);
    this.prefix = root.isEmpty() || root.endsWith("/") ? root : root + "/";
    this.gracePeriod = GracePeriod.requireLength(gracePeriod);
    this.file = file;
  }

  /// This makes no request.
  ///
  /// @param root such as `services`, for the keys `services/NAME/ID`; it may be empty
  /// @param gracePeriod see [ServiceDiscovery]
  /// @param file keeps the instances, and answers a first question if the cluster has not done so in two seconds
  public static ServiceCatalog of(Etcd etcd, String root, Duration gracePeriod, @Nullable SnapshotFile file) {
    return new ServiceCatalog(etcd, root, gracePeriod, file);
  }

  /// An immutable list in the order of the IDs. The list is the same object for as long as the service is unchanged.
  public CompletableFuture<List<ServiceInstance>> instances(String service) {
    String directory = ServiceCodec.prefix(service);
    CatalogPart own = services.get(service);
    CatalogPart all = root;
    if (own != null && own.hasKeys()) {
      return own.ask(index -> index.instancesIn(""));
    }
    if (all != null && all.hasKeys()) {
      if (own == null && all.isDenied()) {
        partOf(service, directory); // the user may still read this service
      }
      return all.ask(index -> index.instancesIn(directory));
    }
    return follow(service, directory);
  }

  private synchronized CompletableFuture<List<ServiceInstance>> follow(String service, String directory) {
    if (!prefix.isEmpty() && services.size() >= SEPARATE_SERVICES_MAX && !services.containsKey(service)
        && !root().isDenied()) {
      return root()
          .ask(index -> index.instancesIn(directory))
          .exceptionallyCompose(e -> root().isDenied() ? instances(service) : CompletableFuture.failedFuture(e));
    }
    CatalogPart part = partOf(service, directory);
    return part.ask(index -> index.instancesIn("")).whenComplete((list, e) -> forgetIf(e != null, service, part));
  }

  private synchronized CatalogPart partOf(String service, String directory) {
    requireOpen();
    if (services.size() >= SERVICES_MAX) {
      services.forEach((name, part) -> forgetIf(part.isEmpty(), name, part));
    }
    return services.computeIfAbsent(service, name -> newPart(prefix + directory));
  }

  private void forgetIf(boolean isDue, String service, CatalogPart part) {
    if (isDue && !isClosed && services.remove(service, part)) {
      part.forget();
    }
  }

  /// The services that have an instance, in order. With an empty root, these are the services that were asked for,
  /// because all keys of the cluster would have to be read.
  public CompletableFuture<List<String>> names() {
    return prefix.isEmpty()
        ? CompletableFuture.completedFuture(services.keySet().stream().sorted().toList())
        : root().ask(InstanceIndex::directories);
  }

  private synchronized CatalogPart root() {
    CatalogPart all = root;
    if (all == null) {
      requireOpen();
      all = newPart(prefix);
      root = all;
    }
    return all;
  }

  private CatalogPart newPart(String keys) {
    return new CatalogPart(etcd, keys, gracePeriod, file, () -> listeners.publish(true));
  }

  private void requireOpen() {
    if (isClosed) {
      throw new IllegalStateException("the catalog is closed");
    }
  }

  /// Calls `listener` when an earlier answer may be out of date. The changes during a call lead to one more call.
  public ListenerRegistration addListener(Runnable listener) {
    Objects.requireNonNull(listener, "listener");
    return listeners.add(changed -> listener.run());
  }

  @Override
  public Optional<Exception> whyBehind() {
    return parts().flatMap(part -> part.whyBehind().stream()).findFirst();
  }

  private Stream<CatalogPart> parts() {
    return Stream.concat(Stream.ofNullable(root), services.values().stream());
  }

  /// Leaves the client and the file open.
  @Override
  public synchronized void close() {
    isClosed = true;
    listeners.close();
    parts().forEach(CatalogPart::close);
  }
}
