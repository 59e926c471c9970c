package dev.kvorum.interop.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Settings;
import dev.kvorum.interop.RealPrograms;
import dev.kvorum.interop.locks.Deployment;
import dev.kvorum.rig.Http;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.Relay;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Calls `examples/spring-cloud` through its gateway while etcd has one fault after the other. Neither the calls nor
/// the services have retries.
@LongTier
@Timeout(900)
class SpringBadDayTest {
  private static final Duration TTL = Duration.ofSeconds(ExampleService.TTL_SECONDS);
  /// Shorter than the default, because it must be over before the next fault.
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(12);
  /// Each service calls the next one.
  private static final List<String> SERVICES = List.of("gateway", "shop", "prices");

  private final List<ExampleService> started = new ArrayList<>();
  private final List<SteadyCalls> calls = new ArrayList<>();
  /// The ways of each service to the members.
  private final Map<String, List<Relay>> links = new HashMap<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory;

  @AfterEach
  void end() throws InterruptedException {
    for (SteadyCalls each : calls) {
      each.close();
    }
    started.forEach(ExampleService::close);
    allLinks().forEach(Relay::close);
  }

  @ParameterizedTest
  @CsvSource({"4, kvorum, true", "4, etcd, false", "3.5, kvorum, false", "3.5, etcd, true"})
  void noCallFails(String boot, String server, boolean bumpsRevision) throws Exception {
    ExampleService.build(boot.equals("3.5"));
    Program program = server.equals("etcd") ? RealPrograms.etcd() : Program.underTest();
    try (Deployment cluster = new Deployment(directory, program)) {
      cluster.start(3);
      for (String service : SERVICES) {
        links.put(service, cluster.nodes().stream().map(SpringBadDayTest::relayTo).toList());
      }
      setPassword("first");
      try (Etcd etcd = Etcd.connect(Settings.of(cluster.clientUrls()).user("root", "root"))) {
        etcd.keys().put("config/prices/price/amount", "7");
        Stream.of("prices", "shop", "gateway").map(this::start).toList().forEach(ExampleService::port);
        ExampleService replaced = started.getFirst();
        ExampleService gateway = started.getLast();
        assertThat(gateway.output()).contains("(v" + boot);
        requireRoutesAfterBursts(etcd, gateway);
        call(gateway, "/shop/offer");
        Path snapshot = cluster.saveSnapshot();
        start("prices").port();
        replaced.stop();

        survive("the loss of all members", etcd, () -> loseAllMembers(cluster));
        survive("a silent cut", etcd, () -> cut(TTL.plusSeconds(1), false));
        survive("a cut that ends the connections", etcd, () -> cut(TTL.multipliedBy(3), true));
        List<String> flags = bumpsRevision ? List.of("--bump-revision=1000000", "--mark-compacted") : List.of();
        survive("a restore", etcd, () -> cluster.restore(snapshot, flags, _ -> {}));
        rotatePassword(etcd);
        System.out.printf(
            "Boot %s on %s: %s calls%n", boot, server, calls.stream().map(SteadyCalls::answerCount).toList());
      }
    }
  }

  private static Relay relayTo(Node member) {
    return new Relay(member.clientPort().port(), Duration.ZERO);
  }

  private Stream<Relay> allLinks() {
    return links.values().stream().flatMap(List::stream);
  }

  private ExampleService start(String service) {
    List<Relay> relays = Objects.requireNonNull(links.get(service));
    String endpoints = relays.stream().map(relay -> "127.0.0.1:" + relay.port()).collect(Collectors.joining(","));
    started.add(
        new ExampleService(
            service, service + "-" + started.size(), directory, endpoints, "--etcd.user=app",
            "--spring.config.additional-location=" + directory.resolve("password.properties"),
            "--etcd.cache-file=" + directory.resolve(service + ".cache"),
            "--etcd.discovery.grace-period=" + GRACE_PERIOD, "--management.endpoint.gateway.access=read-only",
            "--management.endpoints.web.exposure.include=health,refresh,gateway"));
    return started.getLast();
  }

  private List<ExampleService> running() {
    return started.stream().filter(ExampleService::isUp).toList();
  }

  private void call(ExampleService service, String path) {
    calls.add(new SteadyCalls(service.url(path)));
    calls.getLast().awaitAnswer("Tea for 7 EUR");
  }

  private static void requireRoutesAfterBursts(Etcd etcd, ExampleService gateway) {
    String routes = gateway.url("/actuator/gateway/routes").toString();
    for (int round = 0; round < 10; round++) {
      for (int i = 0; i < 20; i++) {
        etcd.keys().put("services/burst" + i + "/a", "{\"Addr\":\"127.0.0.1:1\"}");
      }
      Await.equal(20, () -> Http.get(routes).requireBody().split("lb://burst", -1).length - 1);
      etcd.keys().delete(KeyRange.prefix("services/burst"));
      Await.until("no such route", () -> !Http.get(routes).requireBody().contains("lb://burst"));
    }
  }

  /// Afterwards, the store has exactly the running instances, and the grace periods are over.
  private void survive(String fault, Etcd etcd, Runnable inject) {
    inject.run();
    Await.until("the registrations after " + fault, () -> leases(etcd).size() == running().size());
    Await.pause(GRACE_PERIOD.plusSeconds(4).toNanos());
    requireHealth(fault, etcd);
  }

  private void requireHealth(String fault, Etcd etcd) {
    for (SteadyCalls each : calls) {
      assertThat(each.failures()).as(fault).isEmpty();
      each.awaitAnswer("Tea for 7 EUR");
    }
    assertThat(leases(etcd)).as(fault).hasSameSizeAs(running());
    running().forEach(service -> Await.equal(200, () -> Http.get(service.url("/actuator/health").toString()).status()));
  }

  private static List<Long> leases(Etcd etcd) {
    return etcd.keys().get(KeyRange.prefix("services/")).keyValues().stream().map(KeyValue::lease).toList();
  }

  /// Each service is started once more meanwhile, from the file of its first instance.
  private void loseAllMembers(Deployment cluster) {
    long end = cluster.kill() + TTL.multipliedBy(3).toNanos();
    List<ExampleService> again = SERVICES.stream().map(this::start).toList();
    call(again.get(0), "/shop/offer");
    call(again.get(1), "/offer");
    assertThat(Http.get(again.get(2).url("/price").toString()).requireBody()).startsWith("7 EUR");
    assertThat(again).allSatisfy(service -> assertThat(service.output()).contains("that were saved in"));
    Await.pause(Math.max(0, end - System.nanoTime()));
    cluster.nodes().forEach(Node::start);
    cluster.nodes().forEach(Node::awaitReady);
  }

  /// The cut heals for each caller two seconds before it does for the service that it calls.
  private void cut(Duration length, boolean endsConnections) {
    allLinks().forEach(Relay::cut);
    Await.pause(length.toNanos());
    for (String service : SERVICES) {
      for (Relay relay : Objects.requireNonNull(links.get(service))) {
        if (endsConnections) {
          relay.dropConnections();
        }
        relay.reconnect();
      }
      Await.pause(Duration.ofSeconds(2).toNanos());
    }
  }

  private void setPassword(String password) throws IOException {
    Files.writeString(directory.resolve("password.properties"), "etcd.password=" + password);
  }

  private void rotatePassword(Etcd etcd) throws Exception {
    etcd.users().add("root", "root");
    etcd.users().add("app", "first");
    Stream.of("root", "app").forEach(user -> etcd.users().grantRole(user, "root"));
    etcd.users().enableAuth();
    requireHealth("the start of authentication", etcd);
    List<Long> before = leases(etcd);

    setPassword("second");
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (ExampleService service : running()) {
        HttpRequest.Builder refresh = HttpRequest.newBuilder(service.url("/actuator/refresh"));
        HttpRequest post = refresh.POST(HttpRequest.BodyPublishers.noBody()).build();
        assertThat(client.send(post, HttpResponse.BodyHandlers.ofString()).body()).contains("etcd.password");
      }
    }
    etcd.users().changePassword("app", "second");
    Await.pause(TTL.multipliedBy(2).toNanos());

    requireHealth("a new password", etcd);
    assertThat(leases(etcd)).isEqualTo(before);
    etcd.keys().put("config/prices/price/amount", "8");
    calls.forEach(each -> each.awaitAnswer("Tea for 8 EUR"));
  }
}
