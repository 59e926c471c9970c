package dev.kvorum.discovery;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/// The blocking view of the [Services]. Its lists are copies, because callers sort and shuffle them.
final class EtcdDiscoveryClient implements DiscoveryClient {
  private final Services services;
  private final int order;

  EtcdDiscoveryClient(Services services, int order) {
    this.services = services;
    this.order = order;
  }

  @Override
  public String description() {
    return "etcd";
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    return await(services.instances(service));
  }

  @Override
  public List<String> getServices() {
    return await(services.names());
  }

  /// The last known instances remain without etcd, and the health indicator `etcd` reports an outage.
  @Override
  public void probe() {}

  @Override
  public int getOrder() {
    return order;
  }

  private static <T> List<T> await(CompletableFuture<List<T>> result) {
    try {
      return new ArrayList<>(result.join());
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
