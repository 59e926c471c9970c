package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import java.util.Map;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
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
  EtcdHealthAutoConfiguration() {}

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class Boot4 {
    @Bean
    @ConditionalOnEnabledHealthIndicator("etcd")
    HealthIndicator etcdHealthIndicator(Etcd etcd, EtcdProperties properties, ConfigurableListableBeanFactory beans) {
      HealthCheck check = new HealthCheck(etcd, properties, new Followers(beans));
      return () -> {
        Map<String, String> problems = check.problems();
        return (problems.isEmpty() ? Health.up() : Health.down()).withDetails(problems).build();
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
  @ConditionalOnMissingClass("org.springframework.boot.health.contributor.HealthIndicator")
  static class Boot3 {
    @Bean
    @ConditionalOnExpression("${management.health.etcd.enabled:${management.health.defaults.enabled:true}}")
    org.springframework.boot.actuate.health.HealthIndicator etcdHealthIndicator(
        Etcd etcd, EtcdProperties properties, ConfigurableListableBeanFactory beans) {
      HealthCheck check = new HealthCheck(etcd, properties, new Followers(beans));
      return () -> {
        Map<String, String> problems = check.problems();
        var health = org.springframework.boot.actuate.health.Health.up().withDetails(problems);
        return (problems.isEmpty() ? health : health.down()).build();
      };
    }
  }
}
