package dev.kvorum.discovery;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.ServiceCatalog;
import dev.kvorum.recipes.SnapshotFile;
import dev.kvorum.spring.EtcdAutoConfiguration;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/// Provides Spring Cloud's `DiscoveryClient`, `ReactiveDiscoveryClient` and `ServiceRegistry` on etcd, and registers
/// the application.
///
/// Spring Cloud injects a single registry and registration. Those here are fallbacks, so that an application can be in
/// a second registry during a migration.
@AutoConfiguration(
    after = EtcdAutoConfiguration.class,
    before = {
      CommonsClientAutoConfiguration.class,
      ReactiveCommonsClientAutoConfiguration.class,
      ServiceRegistryAutoConfiguration.class
    })
@ConditionalOnBean(EtcdAutoConfiguration.class)
@ConditionalOnDiscoveryEnabled
@ConditionalOnProperty(name = "etcd.discovery.enabled", matchIfMissing = true)
@EnableConfigurationProperties(DiscoveryProperties.class)
public final class EtcdDiscoveryAutoConfiguration {
  private static final String CACHE_FILE = "etcdCacheFile";

  EtcdDiscoveryAutoConfiguration() {}

  @Bean
  Heartbeats etcdHeartbeats(ApplicationContext context) {
    return new Heartbeats(context);
  }

  @Bean
  ServiceCatalog etcdServiceCatalog(
      Etcd etcd,
      DiscoveryProperties properties,
      @Qualifier(CACHE_FILE) ObjectProvider<SnapshotFile> file,
      Heartbeats heartbeats) {
    ServiceCatalog catalog = ServiceCatalog.of(etcd, properties.root(), properties.gracePeriod(), file.getIfUnique());
    catalog.addListener(heartbeats::changed);
    return catalog;
  }

  @Bean
  Services etcdServices(@Qualifier("etcdServiceCatalog") ServiceCatalog catalog) {
    return new Services(catalog);
  }

  @Bean
  @Fallback
  EtcdServiceRegistry etcdServiceRegistry(Etcd etcd, DiscoveryProperties properties) {
    return new EtcdServiceRegistry(etcd, properties);
  }

  @Bean
  @Fallback
  ApplicationRegistration etcdRegistration(DiscoveryProperties properties, Environment environment, InetUtils network) {
    return new ApplicationRegistration(properties, environment, network);
  }

  @Bean
  @Fallback
  @ConditionalOnProperty(
      name = {"spring.cloud.service-registry.auto-registration.enabled", "etcd.discovery.register"},
      matchIfMissing = true)
  AutoRegistration etcdAutoRegistration(
      ApplicationContext context,
      Etcd etcd,
      EtcdServiceRegistry registry,
      ApplicationRegistration registration,
      DiscoveryProperties properties,
      @Qualifier(CACHE_FILE) ObjectProvider<SnapshotFile> file) {
    boolean startsInOutage = file.getIfUnique() != null;
    return new AutoRegistration(context, etcd.scheduler(), registry, registration, properties, startsInOutage);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnBlockingDiscoveryEnabled
  static class Blocking {
    @Bean
    EtcdDiscoveryClient etcdDiscoveryClient(Services services, DiscoveryProperties properties) {
      return new EtcdDiscoveryClient(services, properties.order());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnReactiveDiscoveryEnabled
  static class Reactive {
    @Bean
    EtcdReactiveDiscoveryClient etcdReactiveDiscoveryClient(Services services, DiscoveryProperties properties) {
      return new EtcdReactiveDiscoveryClient(services, properties.order());
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(LoadBalancerZoneConfig.class)
  static class LoadBalancer {
    @Bean
    static LoadBalancerCacheBypass etcdLoadBalancerCacheBypass() {
      return new LoadBalancerCacheBypass();
    }

    /// The load balancer prefers the zone of this instance, unless it has a zone of its own.
    @Bean
    @Lazy(false)
    InitializingBean etcdLoadBalancerZone(ObjectProvider<LoadBalancerZoneConfig> zones, ApplicationRegistration own) {
      return () -> zones.ifUnique(zone -> {
        if (zone.getZone() == null) {
          zone.setZone(own.getMetadata().get("zone"));
        }
      });
    }
  }
}
