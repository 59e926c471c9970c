package dev.kvorum.spring;

import dev.kvorum.client.ClientListener;
import dev.kvorum.client.Etcd;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;

/// Provides the [Etcd] bean unless the application has one, and [LiveProperties]. Keeps imported properties up to date.
@AutoConfiguration
@EnableConfigurationProperties(EtcdProperties.class)
public final class EtcdAutoConfiguration {
  EtcdAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean
  Etcd etcd(EtcdProperties properties, ObjectProvider<SslBundles> bundles, ObjectProvider<ClientListener> listeners) {
    ClientFactory factory = ClientFactory.of(properties, name -> bundles.getObject().getBundle(name));
    for (ClientListener listener : listeners) {
      factory = factory.withListener(listener);
    }
    return factory.connect();
  }

  @Bean
  EnvironmentUpdater etcdEnvironmentUpdater(ConfigurableApplicationContext context) {
    return new EnvironmentUpdater(context);
  }

  @Bean
  @Scope(BeanDefinition.SCOPE_PROTOTYPE)
  @SuppressWarnings("unchecked")
  <T> LiveProperties<T> etcdLiveProperties(EnvironmentUpdater updater, DependencyDescriptor injectionPoint) {
    Class<?> type = injectionPoint.getResolvableType().getGeneric(0).toClass();
    return (LiveProperties<T>) updater.liveProperties(type);
  }
}
