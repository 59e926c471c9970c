package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Users;
import dev.kvorum.junit.EtcdCluster;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.StandardEnvironment;

/// A Spring application with only the starter's configuration, which records the change events.
record TestApplication(ConfigurableApplicationContext context, BlockingQueue<Set<String>> changes)
    implements AutoCloseable {
  @ImportAutoConfiguration({
    SslAutoConfiguration.class,
    EtcdAutoConfiguration.class,
    EtcdHealthAutoConfiguration.class,
    EtcdLockAutoConfiguration.class,
    EtcdLeaderAutoConfiguration.class,
    EtcdMetricsAutoConfiguration.class
  })
  static class Starter {}

  static TestApplication start(EtcdCluster cluster, String... properties) {
    return start(cluster.endpoints().getFirst(), context -> {}, properties);
  }

  static TestApplication start(URI endpoint, Consumer<GenericApplicationContext> beans, String... properties) {
    BlockingQueue<Set<String>> changes = new LinkedBlockingQueue<>();
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().remove(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);
    SpringApplication application = new SpringApplication(Starter.class);
    application.setEnvironment(environment);
    application.setDefaultProperties(Map.of("etcd.endpoints", endpoint.toString(), "spring.main.banner-mode", "off"));
    application.addInitializers(context -> beans.accept((GenericApplicationContext) context));
    application.addListeners(
        event -> {
          if (event instanceof EtcdPropertiesChangedEvent change) {
            changes.add(change.names());
          }
        });
    return new TestApplication(
        application.run(Stream.of(properties).map("--"::concat).toArray(String[]::new)), changes);
  }

  /// Enables authentication. The user `app` with the password `s3cret` may read only the prefix.
  static void restrictTo(Etcd etcd, String prefix) {
    Users users = etcd.users();
    for (String name : List.of("root", "app")) {
      users.add(name, "s3cret");
      users.addRole(name);
      users.grantRole(name, name);
    }
    users.grant("app", new Permission(Permission.Access.READ, KeyRange.prefix(prefix)));
    users.enableAuth();
  }

  <T> T bean(Class<T> type) {
    return context.getBean(type);
  }

  @Nullable String property(String name) {
    return context.getEnvironment().getProperty(name);
  }

  Set<String> nextChange() throws InterruptedException {
    return Objects.requireNonNull(changes.poll(30, TimeUnit.SECONDS), "no event");
  }

  @Override
  public void close() {
    context.close();
  }
}
