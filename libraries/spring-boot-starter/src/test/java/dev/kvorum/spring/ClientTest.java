package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.ClientListener;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Settings;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Repository;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.Stream;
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
  private static final Path TLS = Repository.module("client-tests").resolve("src/test/resources/tls");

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

  @ParameterizedTest
  @ValueSource(strings = {
    "etcd.ssl.ca-certificate=DIR/ca.pem etcd.ssl.certificate=DIR/client.pem etcd.ssl.private-key=DIR/client-key.pem",
    "etcd.ssl.bundle=b spring.ssl.bundle.pem.b.truststore.certificate=DIR/ca.pem"
        + " spring.ssl.bundle.pem.b.keystore.certificate=DIR/client.pem"
        + " spring.ssl.bundle.pem.b.keystore.private-key=DIR/client-key.pem"
  })
  void theImportAndTheBeanUseMutualTls(String settings) throws Exception {
    String url = "https://127.0.0.1:" + Ports.reserve();
    String[] properties =
        Stream.of((settings + " spring.config.import=etcd:app/").split(" "))
            .map(setting -> setting.replace("DIR", TLS.toString()))
            .toArray(String[]::new);
    try (Kvorum server =
        Kvorum.builder()
            .listenClientUrls(url)
            .advertiseClientUrls(url)
            .flag("cert-file", TLS + "/server.pem")
            .flag("key-file", TLS + "/server-key.pem")
            .flag("trusted-ca-file", TLS + "/ca.pem")
            .flag("client-cert-auth", "true")
            .start()) {
      server.client().keys().put("app/a", "1");
      try (var app = start(URI.create(url), context -> {}, properties)) {
        assertThat(app.property("a")).isEqualTo("1");
        assertThat(app.bean(Etcd.class).keys().get("app/a")).isPresent();
      }
    }
  }
}
