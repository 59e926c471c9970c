package dev.kvorum.discovery;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/// The reactive view of the [Services]. It never blocks the subscribing thread.
final class EtcdReactiveDiscoveryClient implements ReactiveDiscoveryClient {
  private final Services services;
  private final int order;

  EtcdReactiveDiscoveryClient(Services services, int order) {
    this.services = services;
    this.order = order;
  }

  @Override
  public String description() {
    return "etcd";
  }

  @Override
  public Flux<ServiceInstance> getInstances(String service) {
    return Mono.fromFuture(() -> services.instances(service)).flatMapIterable(instances -> instances);
  }

  @Override
  public Flux<String> getServices() {
    return Mono.fromFuture(services::names).flatMapIterable(names -> names);
  }

  @Override
  public Mono<Void> reactiveProbe() {
    return Mono.empty();
  }

  @Override
  public int getOrder() {
    return order;
  }
}
