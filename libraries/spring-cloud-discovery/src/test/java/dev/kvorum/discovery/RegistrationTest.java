package dev.kvorum.discovery;

import static dev.kvorum.discovery.Applications.WEB_SERVER;
import static dev.kvorum.discovery.Applications.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.KeyRange;
import dev.kvorum.client.RequestException;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.ServiceRegistration;
import dev.kvorum.testing.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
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
}
