package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.ClientListener;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Settings;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.testing.Await;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.search.Search;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

@EtcdTest
@Timeout(60)
class ClientTest {
  @Test
  void theClientHasTheSettingsAndTheListenerAndEndsWithTheContext(EtcdMember member, Etcd etcd) throws Exception {
    CountDownLatch notified = new CountDownLatch(1);
    ClientListener listener =
        new ClientListener() {
          @Override
          public void onConnected(String endpoint) {
            notified.countDown();
          }
        };
    Etcd client;
    try (var app =
        start(
            member.endpoint(),
            context -> context.registerBean(ClientListener.class, () -> listener),
            "etcd.namespace=team/",
            "etcd.timeout=21s")) {
      client = app.bean(Etcd.class);
      client.keys().put("a", "1");
      notified.await();
      assertThat(etcd.keys().get("team/a")).isPresent();
      assertThat(client.timeout()).hasSeconds(21);
    }
    assertThat(client.isClosed()).isTrue();
  }

  @Test
  void aFailedStartClosesTheClient(EtcdMember member) {
    List<Etcd> clients = new ArrayList<>();
    Consumer<GenericApplicationContext> beans =
        context ->
            context.registerBean(
                Runnable.class,
                () -> {
                  clients.add(context.getBean(Etcd.class));
                  throw new IllegalStateException("broken bean");
                });
    assertThatThrownBy(() -> start(member.endpoint(), beans)).hasRootCauseMessage("broken bean");
    assertThat(clients).singleElement().matches(Etcd::isClosed);
  }

  @Test
  void theBeansOfTheApplicationReplaceThoseOfTheStarter(EtcdCluster cluster, EtcdMember member) {
    Etcd own = cluster.newClient();
    Consumer<GenericApplicationContext> beans =
        context -> {
          context.registerBean("own", Etcd.class, () -> own);
          context.registerBean(DefaultLockRegistry.class);
        };
    try (var app = start(member.endpoint(), beans, "management.health.etcd.enabled=false")) {
      assertThat(app.bean(Etcd.class)).isSameAs(own);
      assertThat(app.context().getBeanNamesForType(LockRegistry.class)).hasSize(1);
      assertThat(app.context().containsBean("etcdHealthIndicator")).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"%s\"", "'%s'", "%s\r\n", " %s "})
  void settingsMayHaveTheQuotesAndLineBreaksOfAnEnvFile(String form) {
    Map<String, Object> properties =
        Map.of("etcd.endpoints", form.formatted("http://ann@a:1,b:2"), "etcd.timeout", form.formatted("5S"));
    ConfigurableEnvironment environment = new AbstractEnvironment() {};
    environment.getPropertySources().addFirst(new MapPropertySource("test", properties));
    Settings settings = ClientFactory.of(environment).settings();
    assertThat(settings.endpoints()).containsExactly("http://ann@a:1", "b:2");
    assertThat(settings.timeout()).hasSeconds(5);
  }

  @Test
  void aMalformedEndpointStopsTheStart(EtcdCluster cluster) {
    assertThatThrownBy(() -> start(cluster, "etcd.endpoints=127.0.0.1:99999")).hasMessageContaining("etcd.endpoints");
  }

  @ParameterizedTest
  @CsvSource({
    "endpoints=, At least one endpoint",
    "endpoints=http://app:s3cret@127.0.0.1:1, must not contain a login",
    "user=app:s3cret, must be set together",
    "password=s3cret, must be set together",
    "user=app password=s3cret timeout=0, etcd.timeout",
    "user=app password=s3cret token-file=token, excludes etcd.user",
    "timeout=soon, Expected a duration",
    "keep-alive.time=-1s, etcd.keep-alive.time",
    "ssl.ca-certificate=missing.pem, etcd.ssl.ca-certificate",
    "ssl.certificate=a.pem, must be set together",
    "ssl.ca-certificate=-----BEGIN-s3cret, must name a file",
    "ssl.bundle=missing, no bundle with this name",
    "ssl.bundle=b ssl.certificate=a.pem, either a bundle or PEM files",
    "ssl.bundle=b endpoints=http://127.0.0.1:1, does not use TLS"
  })
  void invalidSettingsAreNamedWithoutThePassword(String settings, String message) {
    Map<String, Object> properties = new HashMap<>();
    for (String setting : settings.split(" ")) {
      String[] parts = setting.split("=", 2);
      properties.put("etcd." + parts[0], parts[1]);
    }
    ConfigurableEnvironment environment = new AbstractEnvironment() {};
    environment.getPropertySources().addFirst(new MapPropertySource("test", properties));
    assertThatThrownBy(() -> ClientFactory.of(environment))
        .hasMessageContaining(message)
        .hasMessageNotContaining("s3cret");
  }

  @Test
  void connectionDetailsReplaceTheProperties(EtcdMember member) {
    EtcdConnectionDetails details = () -> List.of(member.endpoint().toString());
    Consumer<GenericApplicationContext> beans =
        context -> context.registerBean(EtcdConnectionDetails.class, () -> details);
    try (var app = start(URI.create("http://127.0.0.1:1"), beans, "etcd.user=a", "etcd.ssl.bundle=missing")) {
      app.bean(Etcd.class).keys().put("a", "1");
      assertThat(member.client().keys().get("a")).isPresent();
    }
  }

  @Test
  void onePropertyTurnsTheStarterOff(EtcdCluster cluster) {
    try (var app = start(cluster, "etcd.enabled=false", "spring.config.import=etcd:missing/", "etcd.leader.role=a")) {
      assertThat(app.context().getBeanDefinitionNames()).noneMatch(name -> name.matches("etcd.*|.*\\.Etcd.*"));
    }
  }

  @Test
  void requestsAndConnectionsAreMeasured(EtcdCluster cluster, EtcdMember member) {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    try (var app = start(cluster)) {
      app.bean(MeterBinder.class).bindTo(meters);
      app.bean(Etcd.class).keys().put("a", "1");
      Search puts = meters.find("etcd.client.requests").tags("method", "etcdserverpb.KV/Put", "outcome", "done");
      Await.until("a timed put", () -> puts.timers().stream().anyMatch(timer -> timer.count() == 1));
      Await.until("a connection", () -> meters.get("etcd.client.connections").gauge().value() == 1);
      member.kill();
      assertThatThrownBy(() -> app.bean(Etcd.class).withTimeout(Duration.ofMillis(200)).keys().get("a"))
          .isInstanceOf(RequestException.class);
      Await.until("a failed connection", () -> meters.find("etcd.client.connect.failures").counter() != null);
      Await.until("no connection", () -> meters.get("etcd.client.connections").gauge().value() == 0);
    }
  }
}
