package dev.kvorum.spring;

import dev.kvorum.client.ClientListener;
import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.LeaderSelector;
import dev.kvorum.recipes.ServiceRegistration;
import dev.kvorum.recipes.SnapshotFile;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/// Provides the [Etcd] bean unless the application has one, and [LiveProperties]. Keeps imported properties up to date.
/// At the shutdown, closes the [ServiceRegistration] beans and then the [LeaderSelector] beans before all others.
@AutoConfiguration
@Conditional(EtcdEnabled.class)
@EnableConfigurationProperties(EtcdProperties.class)
public final class EtcdAutoConfiguration {
  EtcdAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean
  Etcd etcd(
      EtcdProperties properties,
      Environment environment,
      ObjectProvider<EtcdConnectionDetails> connectionDetails,
      ObjectProvider<SslBundles> bundles,
      ObjectProvider<ClientListener> listeners) {
    EtcdConnectionDetails details = connectionDetails.getIfAvailable();
    ClientFactory factory =
        details == null
            ? ClientFactory.of(properties, () -> Binder.get(environment), name -> follow(bundles.getObject(), name))
            : ClientFactory.of(properties, details);
    for (ClientListener listener : listeners) {
      factory = factory.withListener(listener);
    }
    return factory.connect();
  }

  private static Supplier<SslBundle> follow(SslBundles bundles, String name) {
    bundles.addBundleUpdateHandler(name, bundle -> {}); // without a handler, Spring Boot warns that no user reloads
    return () -> bundles.getBundle(name);
  }

  /// The imports have opened the file already, unless one of them has named it.
  @Bean
  @Lazy(false)
  @Nullable SnapshotFile etcdCacheFile(EtcdProperties properties, ObjectProvider<Imports> imports) {
    return Optional.ofNullable(imports.getIfAvailable())
        .flatMap(Imports::file)
        .or(() -> properties.openCacheFile(LogFactory.getLog(EtcdAutoConfiguration.class)::warn))
        .orElse(null);
  }

  @Bean
  EnvironmentUpdater etcdEnvironmentUpdater(
      ConfigurableApplicationContext context, EtcdProperties properties, ObjectProvider<Imports> provider) {
    Imports imports = provider.getIfAvailable();
    Assert.state(
        imports != null || !ImportReader.hasImports(context.getEnvironment()),
        "an import from etcd needs a SpringApplication");
    return new EnvironmentUpdater(context, properties.config().watch().enabled() ? imports : null);
  }

  @Bean
  static LivePropertiesInjection etcdLivePropertiesInjection() {
    return new LivePropertiesInjection();
  }

  @Bean
  @Scope(BeanDefinition.SCOPE_PROTOTYPE)
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static LivePropertiesInjection.Wanted etcdWantedType(DependencyDescriptor injectionPoint) {
    return new LivePropertiesInjection.Wanted(injectionPoint.getResolvableType());
  }

  @Bean
  ShutdownStep etcdRegistrationShutdown(ConfigurableApplicationContext context) {
    Runnable close = () -> ShutdownStep.beans(context, ServiceRegistration.class).forEach(ServiceRegistration::close);
    return new ShutdownStep(context, ShutdownStep.REGISTRATIONS, close);
  }

  @Bean
  ShutdownStep etcdSelectorShutdown(ConfigurableApplicationContext context) {
    Runnable close = () -> ShutdownStep.beans(context, LeaderSelector.class).forEach(LeaderSelector::close);
    return new ShutdownStep(context, ShutdownStep.LEADERS, close);
  }
}
