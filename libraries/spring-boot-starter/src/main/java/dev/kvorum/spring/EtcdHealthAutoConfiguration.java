package dev.kvorum.spring;

import static dev.kvorum.spring.EtcdProperties.positive;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Keys;
import dev.kvorum.client.RequestException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/// Provides the health indicator `etcd` if the application has Spring Boot's actuator.
@AutoConfiguration(after = EtcdAutoConfiguration.class)
@Conditional(EtcdEnabled.class)
@ConditionalOnSingleCandidate(Etcd.class)
@ConditionalOnMissingBean(name = {"etcdHealthIndicator", "etcdHealthContributor"})
@EnableConfigurationProperties(EtcdProperties.class)
public final class EtcdHealthAutoConfiguration {
  private static final System.Logger LOG = System.getLogger(EtcdHealthAutoConfiguration.class.getName());

  EtcdHealthAutoConfiguration() {}

  private static Keys keys(Etcd etcd, EtcdProperties properties) {
    return etcd.withTimeout(positive("etcd.health.timeout", properties.health().timeout())).keys();
  }

  /// A linearizable read needs a quorum. A member checks the permission after the quorum has answered, so a denied read
  /// shows a healthy cluster, too.
  private static Optional<RuntimeException> check(Keys keys) {
    try {
      keys.get("health");
      return Optional.empty();
    } catch (RuntimeException e) {
      if (e instanceof RequestException refusal && refusal.code() == GrpcCode.PERMISSION_DENIED) {
        return Optional.empty();
      }
      LOG.log(Level.WARNING, "The health check of etcd failed: " + e);
      return Optional.of(e);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class Boot4 {
    @Bean
    @ConditionalOnEnabledHealthIndicator("etcd")
    HealthIndicator etcdHealthIndicator(Etcd etcd, EtcdProperties properties) {
      Keys keys = keys(etcd, properties);
      return () -> check(keys).map(Health::down).orElseGet(Health::up).build();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  @ConditionalOnMissingClass("org.springframework.boot.health.contributor.HealthIndicator")
  static class Boot3 {
    @Bean
    @ConditionalOnExpression("${management.health.etcd.enabled:${management.health.defaults.enabled:true}}")
    org.springframework.boot.actuate.health.HealthIndicator etcdHealthIndicator(Etcd etcd, EtcdProperties properties) {
      Keys keys = keys(etcd, properties);
      return () -> {
        var health = org.springframework.boot.actuate.health.Health.up();
        check(keys).ifPresent(health::down);
        return health.build();
      };
    }
  }
}
