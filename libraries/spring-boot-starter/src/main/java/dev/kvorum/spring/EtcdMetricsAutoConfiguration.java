package dev.kvorum.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Fallback;

/// Provides the metrics `etcd.client.*` if the application has Micrometer.
@AutoConfiguration
@Conditional(EtcdEnabled.class)
@ConditionalOnClass(MeterBinder.class)
public final class EtcdMetricsAutoConfiguration {
  EtcdMetricsAutoConfiguration() {}

  @Bean
  @Fallback
  ClientMetrics etcdClientMetrics(ConfigurableListableBeanFactory beans) {
    return new ClientMetrics(new Followers(beans));
  }
}
