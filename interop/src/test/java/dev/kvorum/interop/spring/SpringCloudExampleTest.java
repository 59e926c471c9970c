package dev.kvorum.interop.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.interop.RealPrograms;
import dev.kvorum.interop.spring.ExampleService.Run;
import dev.kvorum.interop.spring.SteadyCalls.Answer;
import dev.kvorum.recipes.ServiceRegistration;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Repository;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `examples/spring-cloud` through restarts and kills, and prints how long changes take to arrive.
@LongTier
@Timeout(900)
class SpringCloudExampleTest {
  private static final int CHANGES = 11;

  private final List<ExampleService> started = new ArrayList<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory;

  @AfterEach
  void endServices() {
    started.forEach(ExampleService::close);
  }

  @Test
  void theCodeNamesNoClassOfKvorum() throws Exception {
    try (Stream<Path> files = Files.walk(Repository.root().resolve("examples/spring-cloud"))) {
      assertThat(files.filter(file -> file.toString().endsWith(".java")))
          .isNotEmpty()
          .allSatisfy(file -> assertThat(file).content().doesNotContain("kvorum"));
    }
  }

  @ParameterizedTest
  @CsvSource({"4, kvorum", "4, etcd", "3.5, kvorum", "3.5, etcd"})
  void noCallFailsAndTheJobNeverRunsTwice(String boot, String server) throws Exception {
    ExampleService.build(boot.equals("3.5"));
    Program program = server.equals("etcd") ? RealPrograms.etcd() : Program.underTest();
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, program));
        Etcd etcd = Etcd.connect(cluster.clientUrls())) {
      ExampleService shop = start("shop", cluster);
      Stream.generate(() -> start("prices", cluster)).limit(3).toList().forEach(ExampleService::port);
      URI offer = URI.create("http://127.0.0.1:" + shop.port() + "/offer");
      assertThat(shop.output()).contains("(v" + boot);
      try (SteadyCalls calls = new SteadyCalls(offer)) {
        for (int i = 0; i < 3; i++) {
          awaitWorkingLeader(etcd).stop();
          calls.awaitAnswer("port " + start("prices", cluster).port());
          if (i == 1) {
            cluster.leader().kill();
          }
        }
        List<Long> instances = timesOfNewInstances(etcd, calls);
        List<Long> properties = timesOfChanges(etcd, calls);
        System.out.printf(
            "Boot %s on %s, %d calls: a new instance is called after %s ms, a property is in effect after %s ms%n",
            boot, server, calls.answerCount(), instances, properties);
        assertThat(calls.failures()).isEmpty();
      }
      killTheLeader(etcd);
      killTheLeader(etcd);
      try (SteadyCalls calls = new SteadyCalls(offer)) {
        Await.until("20 answers", () -> calls.answerCount() >= 20);
        assertThat(calls.failures()).isEmpty();
      }
      awaitWorkingLeader(etcd).stop();
      assertOneRunAtATime();
    }
  }

  private ExampleService start(String service, Cluster cluster) {
    String endpoints = String.join(",", cluster.clientUrls());
    started.add(new ExampleService(service, service + "-" + started.size(), directory, endpoints));
    return started.getLast();
  }

  private ExampleService awaitWorkingLeader(Etcd etcd) {
    List<ExampleService> found = new ArrayList<>();
    Await.until("a leader runs the job", () -> {
      String id = etcd.election("leaders/prices").leader().map(leader -> leader.text()).orElse("");
      started.stream().filter(each -> each.name().equals(id) && each.isUp()).forEach(found::add);
      return !found.isEmpty();
    });
    found.getFirst().awaitOutput("Recalculation begins");
    return found.getFirst();
  }

  /// etcd looks for expired leases twice a second.
  private void killTheLeader(Etcd etcd) {
    ExampleService leader = awaitWorkingLeader(etcd);
    KeyRange key = KeyRange.of("services/prices/127.0.0.1:" + leader.port());
    assertThat(etcd.keys().get(key).count()).isOne();
    leader.kill();
    Duration limit = Duration.ofSeconds(ExampleService.TTL_SECONDS + 1);
    Await.until("the killed instance is gone", limit, () -> etcd.keys().get(key).count() == 0);
  }

  private void assertOneRunAtATime() {
    List<Run> runs =
        started.stream().flatMap(each -> each.runs().stream()).sorted(Comparator.comparing(Run::begin)).toList();
    assertThat(runs.stream().map(Run::instance).distinct()).hasSize(6);
    for (int i = 1; i < runs.size(); i++) {
      assertThat(runs.get(i).begin()).as("%s after %s", runs.get(i), runs.get(i - 1)).isAfter(runs.get(i - 1).end());
    }
  }

  /// From the begin of a registration until the instance receives a request. The instances are in this process.
  private static List<Long> timesOfNewInstances(Etcd etcd, SteadyCalls calls) throws Exception {
    List<Long> millis = new ArrayList<>();
    for (int i = 0; i < CHANGES; i++) {
      CompletableFuture<Long> called = new CompletableFuture<>();
      HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
      server.createContext("/", exchange -> {
        called.complete(System.nanoTime());
        try (exchange) {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().write("free".getBytes(UTF_8));
        }
      });
      server.start();
      String address = "127.0.0.1:" + server.getAddress().getPort();
      long start = System.nanoTime();
      try (var _ = ServiceRegistration.register(etcd, "services/prices", address)) {
        millis.add((called.get() - start) / 1_000_000);
      } finally {
        awaitAnswersWithout("free", calls);
        server.stop(0);
      }
    }
    return millis;
  }

  /// From the begin of a transaction until the last answer with the old price, of any instance.
  private static List<Long> timesOfChanges(Etcd etcd, SteadyCalls calls) {
    List<Long> millis = new ArrayList<>();
    String old = "3 EUR";
    for (int i = 100; i < 100 + CHANGES; i++) {
      long start = System.nanoTime();
      etcd.namespace("config/prices/price/").keys().run(Txn.of(Put.of("amount", "" + i), Put.of("currency", "C" + i)));
      awaitAnswersWithout(old, calls);
      String price = i + " C" + i;
      long last = start;
      for (Answer answer : calls.since(start)) {
        assertThat(answer.text()).containsAnyOf(old, price);
        last = answer.text().contains(old) ? Math.max(last, answer.nanos()) : last;
      }
      millis.add((last - start) / 1_000_000);
      old = price;
    }
    return millis;
  }

  private static void awaitAnswersWithout(String part, SteadyCalls calls) {
    long start = System.nanoTime();
    Await.until(
        "30 answers without '" + part + "'",
        () -> calls.since(start).stream().takeWhile(answer -> !answer.text().contains(part)).count() >= 30);
  }
}
