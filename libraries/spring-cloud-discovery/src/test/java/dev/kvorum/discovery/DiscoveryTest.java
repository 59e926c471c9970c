package dev.kvorum.discovery;

import static dev.kvorum.discovery.Applications.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.testing.Await;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cache.Cache;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;

@EtcdTest
@Timeout(60)
class DiscoveryTest {
  private static void put(Etcd etcd, String key, String address, String metadata) {
    etcd.keys().put("services/" + key, "{\"Op\":0,\"Addr\":\"%s\",\"Metadata\":%s}".formatted(address, metadata));
  }

  private static List<String> uris(List<ServiceInstance> instances) {
    return instances.stream().map(instance -> instance.getUri().toString()).toList();
  }

  @Test
  void bothClientsReadTheRecordsOfGoAndSkipInvalidOnes(EtcdMember member, Etcd etcd) {
    put(etcd, "prices/1", "10.0.0.1:80", "{\"weight\":3}");
    put(etcd, "prices/2", "[::1]:81", "{\"secure\":\"true\"}");
    put(etcd, "prices/3", "https://web_1:82/", "null");
    put(etcd, "prices/4", "user@host:83", "null");
    put(etcd, "prices/5", "host:70000", "null");
    etcd.keys().put("services/prices/6", "not JSON");
    put(etcd, "prices-old/1", "10.0.0.2:80", "null");
    try (var app = start(member)) {
      DiscoveryClient client = app.getBean(DiscoveryClient.class);
      List<ServiceInstance> instances = client.getInstances("prices");
      assertThat(uris(instances)).containsExactly("http://10.0.0.1:80", "https://[::1]:81", "https://web_1:82");
      assertThat(instances.getFirst().getMetadata()).containsEntry("weight", "3");
      assertThat(client.getServices()).containsExactlyInAnyOrder("prices", "prices-old");
      assertThat(client.getInstances("")).isEmpty();

      ReactiveDiscoveryClient reactive = app.getBean(ReactiveDiscoveryClient.class);
      assertThat(reactive.getInstances("prices").toIterable()).containsExactlyElementsOf(instances);
      assertThat(reactive.getServices().toIterable()).containsExactlyInAnyOrder("prices", "prices-old");
    }
  }

  @Test
  void theLoadBalancerFollowsTheWatchAndStillCachesOtherSources(EtcdMember member, Etcd etcd) {
    put(etcd, "prices/1", "10.0.0.1:80", "null");
    try (var app =
        start(
            member, "spring.cloud.loadbalancer.cache.ttl=1h",
            "spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://10.0.0.9:80")) {
      LoadBalancerClient balancer = app.getBean(LoadBalancerClient.class);
      assertThat(balancer.choose("prices").getHost()).isEqualTo("10.0.0.1");
      put(etcd, "prices/1", "10.0.0.2:80", "null");
      Await.until("the other instance", () -> balancer.choose("prices").getHost().equals("10.0.0.2"));

      assertThat(balancer.choose("legacy").getHost()).isEqualTo("10.0.0.9");
      Cache cache =
          app.getBean(LoadBalancerCacheManager.class)
              .getCache(CachingServiceInstanceListSupplier.SERVICE_INSTANCE_CACHE_NAME);
      Await.until("the cache", () -> Objects.requireNonNull(cache).get("legacy") != null);
    }
  }

  @Test
  void theLoadBalancerCanPreferTheZoneOfTheInstance(EtcdMember member, Etcd etcd) {
    put(etcd, "prices/1", "10.0.0.1:80", "{\"zone\":\"west\"}");
    put(etcd, "prices/2", "10.0.0.2:80", "{\"zone\":\"east\"}");
    try (var app =
        start(
            member, "etcd.discovery.instance-zone=east", "spring.cloud.loadbalancer.configurations=zone-preference")) {
      LoadBalancerClient balancer = app.getBean(LoadBalancerClient.class);
      assertThat(IntStream.range(0, 4).mapToObj(i -> balancer.choose("prices").getHost())).containsOnly("10.0.0.2");
    }
  }

  @Test
  void theLastKnownInstancesRemainWhileEtcdIsAway(EtcdMember member, Etcd etcd) {
    put(etcd, "prices/1", "10.0.0.1:80", "null");
    put(etcd, "stock/1", "10.0.0.2:80", "null");
    try (var app = start(member, "etcd.timeout=500ms")) {
      DiscoveryClient client = app.getBean(DiscoveryClient.class);
      Await.until("the instances", () -> catchThrowable(() -> client.getInstances("prices")) == null);
      member.kill();
      assertThatThrownBy(() -> client.getInstances("stock")).isInstanceOf(RequestException.class);
      assertThat(client.getInstances("prices")).hasSize(1);
      member.restart();
      Await.until("the instances", () -> catchThrowable(() -> client.getInstances("stock")) == null);
      assertThat(client.getInstances("stock")).hasSize(1);
      put(member.client(), "tax/1", "10.0.0.3:80", "null");
      Await.until("the services", () -> catchThrowable(client::getServices) == null);
      member.kill();
      assertThat(client.getServices()).containsExactly("prices", "stock", "tax");
      assertThat(client.getInstances("tax")).hasSize(1);
    }
  }

  @Test
  void aNewServiceIsAnnouncedAsAHeartbeat(EtcdMember member, Etcd etcd) throws Exception {
    Semaphore heartbeats = new Semaphore(0);
    try (var app = start(member)) {
      app.addApplicationListener(event -> heartbeats.release(event instanceof HeartbeatEvent ? 1 : 0));
      DiscoveryClient client = app.getBean(DiscoveryClient.class);
      assertThat(client.getServices()).isEmpty();
      put(etcd, "prices/1", "10.0.0.1:80", "null");
      heartbeats.acquire();
      assertThat(client.getServices()).containsExactly("prices");
    }
  }
}
