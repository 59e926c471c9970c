package dev.kvorum.discovery;

import static dev.kvorum.discovery.Applications.WEB_SERVER;
import static dev.kvorum.discovery.Applications.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Delete;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Put;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.ServiceRegistration;
import dev.kvorum.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.event.ContextClosedEvent;

@EtcdTest
@Timeout(60)
class RegistrationTest {
  private EtcdMember member;

  @BeforeEach
  void receive(EtcdMember only) {
    member = only;
  }

  private List<String> records() {
    return member.client().keys().get(KeyRange.all()).keyValues().stream()
        .map(entry -> entry.key().text() + " " + entry.text())
        .toList();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
      a=b | services/orders/127.0.0.1:8080 | 127.0.0.1:8080 | null
      D.port=9 D.hostname=web_1 D.root=/apps/ | /apps/orders/web_1:9 | web_1:9 | null
      D.ip-address=::1 D.service-name=o D.instance-id=1 | services/o/1 | [::1]:8080 | null
      D.hostname=h D.prefer-ip-address=true D.instance-id=1 | services/orders/1 | 127.0.0.1:8080 | null
      D.instance-id=1 D.instance-zone=z D.metadata.v=2 | services/orders/1 | 127.0.0.1:8080 | {"v":"2","zone":"z"}
      D.instance-id=1 server.ssl.bundle=b | services/orders/1 | 127.0.0.1:8080 | {"secure":"true"}
      D.instance-id=1 D.service-name=a_.b D.normalize-service-name=true | services/a-b/1 | 127.0.0.1:8080 | null
      D.instance-id=1 local.management.port=9 | services/orders/1 | 127.0.0.1:8080 | {"management.port":"9"}
      D.instance-id=1 local.management.port=8080 | services/orders/1 | 127.0.0.1:8080 | null
      """)
  void theRecordIsTheOneThatGoReads(String properties, String key, String address, String metadata) {
    try (var app = start(member, (WEB_SERVER + " " + properties.replace("D.", "etcd.discovery.")).split(" "))) {
      assertThat(records())
          .containsExactly("%s {\"Op\":0,\"Addr\":\"%s\",\"Metadata\":%s}".formatted(key, address, metadata));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {
    "etcd.enabled=false", "etcd.discovery.enabled=false", "etcd.discovery.register=false",
    "spring.cloud.discovery.enabled=false", "spring.cloud.service-registry.auto-registration.enabled=false"
  })
  void nothingIsRegistered(String property) {
    try (var app = start(member, WEB_SERVER, property)) {
      assertThat(records()).isEmpty();
    }
  }

  @Test
  void anApplicationWithoutAPortIsNotRegistered() {
    try (var app = start(member)) {
      assertThat(records()).isEmpty();
    }
  }

  @Test
  void theRegistrationFollowsTheReadinessAndTheOperator() {
    try (var app = start(member, WEB_SERVER, "spring.main.lazy-initialization=true")) {
      EtcdServiceRegistry registry = app.getBean(EtcdServiceRegistry.class);
      Registration own = app.getBean(Registration.class);
      assertThat(registry.<String>getStatus(own)).isEqualTo("UP");
      AvailabilityChangeEvent.publish(app, ReadinessState.REFUSING_TRAFFIC);
      Await.until("no record", () -> records().isEmpty());
      AvailabilityChangeEvent.publish(app, ReadinessState.ACCEPTING_TRAFFIC);
      Await.until("the status", () -> registry.getStatus(own).equals("UP"));
      assertThat(records()).hasSize(1);

      registry.setStatus(own, "out_of_service");
      registry.register(own);
      assertThat(records()).isEmpty();
      assertThat(registry.<String>getStatus(own)).isEqualTo("OUT_OF_SERVICE");
      registry.setStatus(own, "UP");
      assertThat(records()).hasSize(1);

      app.stop();
      assertThat(records()).isEmpty();
      app.start();
      Await.until("one record", () -> records().size() == 1);
    }
  }

  private KeyValue stored(Etcd etcd) {
    return etcd.keys().get("services/orders/127.0.0.1:8080").orElseThrow();
  }

  @Test
  void theMetadataAndSoTheWeightChangeWithoutAGap(Etcd etcd) {
    etcd.keys().put("services/orders/other", "{\"Addr\":\"other:1\"}");
    etcd.keys().put("app/etcd/discovery/metadata/old", "1");
    try (var app =
        start(
            member, WEB_SERVER, "spring.config.import=etcd:app/",
            "spring.cloud.loadbalancer.configurations=weighted")) {
      LoadBalancerClient balancer = app.getBean(LoadBalancerClient.class);
      LongSupplier callsOfOther =
          () -> IntStream.range(0, 20).filter(i -> balancer.choose("orders").getHost().equals("other")).count();
      assertThat(callsOfOther.getAsLong()).isEqualTo(10);
      long created = stored(etcd).createRevision();
      app.getBean(ApplicationRegistration.class).getMetadata().put("bean", "1");

      etcd.namespace("app/etcd/discovery/metadata/").keys().run(Txn.of(Put.of("weight", "9"), Delete.of("old")));

      Await.until("a tenth of the calls", () -> callsOfOther.getAsLong() == 2);
      assertThat(stored(etcd).text()).endsWith("{\"bean\":\"1\",\"weight\":\"9\"}}");
      assertThat(stored(etcd).createRevision()).isEqualTo(created);
    }
  }

  @Test
  @EtcdTest(flags = "--bcrypt-cost=4")
  void aNewPasswordCostsNoLease(EtcdCluster cluster, Etcd etcd, @TempDir Path directory) throws Exception {
    for (String user : List.of("root", "app")) {
      etcd.users().add(user, "first");
      etcd.users().grantRole(user, "root");
    }
    etcd.users().enableAuth();
    Etcd root = cluster.newClient("root", "first");
    Path file = Files.writeString(directory.resolve("secret.properties"), "etcd.password=first");
    try (var app = start(member, WEB_SERVER, "spring.config.location=" + file, "etcd.user=app")) {
      long lease = stored(root).lease();
      root.users().changePassword("app", "second");
      Files.writeString(file, "etcd.password=second\netcd.discovery.metadata.a=b");
      app.getBean(ContextRefresher.class).refresh();
      Await.until("a write with the new password", () -> stored(root).version() == 2);
      assertThat(stored(root).lease()).isEqualTo(lease);
    }
  }

  @Test
  void withACacheFileAnApplicationStartsAndCallsWithoutEtcd(Etcd etcd, @TempDir Path directory) {
    String file = "etcd.cache-file=" + directory.resolve("cache");
    etcd.keys().put("services/prices/1", "{\"Addr\":\"h:1\"}");
    try (var app = start(member, WEB_SERVER, file, "spring.main.lazy-initialization=true")) {
      assertThat(app.getBean(DiscoveryClient.class).getInstances("prices")).hasSize(1);
    }
    member.kill();
    try (var app = start(member, WEB_SERVER, file, "etcd.timeout=500ms")) {
      assertThat(app.getBean(LoadBalancerClient.class).choose("prices").getHost()).isEqualTo("h");
      member.restart();
      Await.until("the registration", () -> records().size() == 2);
    }
    etcd.users().add("root", "secret");
    etcd.users().grantRole("root", "root");
    etcd.users().enableAuth();
    assertThatThrownBy(() -> start(member, WEB_SERVER, file)).hasMessageContaining("Cannot register");
  }

  @Test
  void theRegistrationEndsBeforeTheApplicationLearnsOfTheShutdown() {
    List<List<String>> seen = new CopyOnWriteArrayList<>();
    try (var app = start(member, WEB_SERVER)) {
      app.addApplicationListener(event -> {
        if (event instanceof ContextClosedEvent) {
          seen.add(records());
        }
      });
    }
    assertThat(seen).containsExactly(List.of());
  }

  @Test
  void withoutEtcdTheStartFailsOrTheRegistrationComesLater() {
    member.kill();
    assertThatThrownBy(() -> start(member, WEB_SERVER, "etcd.timeout=100ms"))
        .hasMessageContaining("Cannot register services/orders/127.0.0.1:8080");
    try (var app = start(member, WEB_SERVER, "etcd.timeout=300ms", "etcd.discovery.fail-fast=false")) {
      assertThatThrownBy(() -> app.getBean(DiscoveryClient.class).getServices()).isInstanceOf(RequestException.class);
      member.restart();
      Await.until("one record", () -> records().size() == 1);
    }
  }

  /// The test's timeout is shorter than both waits.
  @Test
  void anAttemptInAnOutageHoldsUpNeitherTheStatusNorTheShutdown() {
    member.pause();
    try (var app =
        start(
            member, WEB_SERVER, "etcd.timeout=1h", "etcd.discovery.shutdown-delay=1h",
            "etcd.discovery.fail-fast=false")) {
      Await.until(
          "a registration",
          () -> Thread.getAllStackTraces().values().stream().anyMatch(RegistrationTest::isRegistering));
      assertThat(app.getBean(EtcdServiceRegistry.class).<String>getStatus(app.getBean(Registration.class)))
          .isEqualTo("DOWN");
    }
  }

  private static boolean isRegistering(StackTraceElement[] stack) {
    return Stream.of(stack).anyMatch(frame -> frame.getClassName().equals(ServiceRegistration.class.getName()));
  }

  @ParameterizedTest
  @CsvSource({
    "service-name=a/b, without a slash", "hostname=http://a, cannot register the address", "ttl=0, etcd.discovery.ttl",
    "port=70000, etcd.discovery.port"
  })
  void anInvalidSettingStopsTheStart(String setting, String message) {
    assertThatThrownBy(() -> start(member, WEB_SERVER, "etcd.discovery." + setting)).hasStackTraceContaining(message);
  }

  @Test
  void aRestartedContextIsRegisteredWhenTheRestartReturns() {
    try (var app = start(member, WEB_SERVER)) {
      AutoRegistration registration = app.getBean(AutoRegistration.class);
      for (int i = 0; i < 10; i++) {
        registration.stop();
        assertThat(records()).isEmpty();
        registration.start();
        assertThat(records()).hasSize(1);
      }
    }
  }
}
