package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Lock;
import dev.kvorum.client.Member;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Put;
import dev.kvorum.client.PutResult;
import dev.kvorum.client.Users;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.testing.Tier;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class KvorumTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @RegisterExtension final Leftovers leftovers = new Leftovers();

  static String value(Etcd etcd, String key) {
    return etcd.keys().get(key).orElseThrow().text();
  }

  static String page(Kvorum etcd, String path) throws IOException {
    URLConnection connection = etcd.listen().getFirst().resolve(path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestProperty("Connection", "close");
    try (InputStream body = connection.getInputStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static Kvorum.Builder builder(boolean manualClock) {
    return manualClock ? Kvorum.builder().manualClock() : Kvorum.builder();
  }

  @Test
  void aMemberServesItsClientOnThreadsWithItsNameAndSetsNoProperty() {
    Properties before = (Properties) System.getProperties().clone();
    try (Kvorum etcd = Kvorum.builder().name("orders").start()) {
      etcd.client().keys().put("greeting", "hello");
      assertThat(value(etcd.client(), "greeting")).isEqualTo("hello");
      assertThat(leftovers.newThreads()).contains("kvorum-orders-raft", "kvorum-orders-apply");
      assertThat(etcd.client().members().list()).singleElement().matches(member -> member.clientUrls().isEmpty());
    }
    before.put("user.timezone", System.getProperty("user.timezone", "")); // the JDK sets it with the first log line
    assertThat(before).containsAllEntriesOf(System.getProperties());
  }

  @Test
  void twoInstancesShareNeitherKeysNorMetrics() throws Exception {
    try (Kvorum written = Kvorum.start(); Kvorum other = Kvorum.start()) {
      written.client().keys().put("k", "v");
      assertThat(other.client().keys().get("k")).isEmpty();
      assertThat(page(written, "/metrics")).contains("\netcd_debugging_mvcc_keys_total 1\n");
      assertThat(page(other, "/metrics")).contains("\netcd_debugging_mvcc_keys_total 0\n");
    }
  }

  /// A campaign that is asked for before Raft has heard that the first entries are applied must not be lost.
  @Test
  void aNewClusterNeverWaitsForAnElectionTimeout() {
    Kvorum.Builder builder =
        Kvorum.builder()
            .members(3)
            .electionTimeout(Duration.ofSeconds(50))
            .flag("initial-election-tick-advance", "false")
            .timeout(Duration.ofSeconds(40));
    for (int i = Tier.count(20, 500); i > 0; i--) {
      try (Kvorum etcd = builder.start()) {
        assertThat(etcd.leader().name()).isEqualTo("member-1");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void dataOnDiskOutlastsTheInstance(int members, @TempDir Path directory) {
    Kvorum.Builder builder = Kvorum.builder().members(members).dataDir(directory);
    try (Kvorum etcd = builder.start()) {
      etcd.client().keys().put("k", "v");
    }
    assertThat(directory.resolve(members == 1 ? "member/snap/db" : "member-3/member/snap/db")).exists();
    try (Kvorum etcd = builder.start()) {
      assertThat(etcd.members()).hasSize(members).allMatch(member -> value(member.client(), "k").equals("v"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyKindOfCallWorksOnAFollower(boolean manualClock) throws Exception {
    try (Kvorum etcd = builder(manualClock).members(3).start()) {
      Etcd client = etcd.members().stream().filter(member -> !member.isLeader()).findFirst().orElseThrow().client();
      try (Watch watch = client.watch(KeyRange.of("k"));
          Lease lease = client.leases().keep(HOUR);
          Lock lock = client.lock("lock", lease)) {
        long revision = client.keys().run(Put.of("k", "v").lease(lease)).revision();
        assertThat(watch.next().revision()).isEqualTo(revision);
        assertThat(client.leases().renew(lease.id())).isEqualTo(HOUR);
        assertThat(client.leases().state(lease.id()).keys()).containsExactlyInAnyOrder(Bytes.of("k"), lock.key());
        client.keys().compact(revision, true);
      }
      client.maintenance().defragment();
      assertThat(client.maintenance().hashKeys(0).compactRevision()).isPositive();
      assertThat(client.maintenance().snapshot(new ByteArrayOutputStream())).isGreaterThan(4096);
      assertThat(client.keys().get("k")).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void largeResponsesArriveWhole(boolean manualClock) throws Exception {
    String value = "x".repeat(1_200_000);
    try (Kvorum etcd = builder(manualClock).start()) {
      Keys keys = etcd.client().keys();
      IntStream.range(0, 12).forEach(i -> keys.put("k" + i, value));
      assertThat(keys.get(KeyRange.prefix("k")).keyValues()).hasSize(12).allMatch(found -> found.text().equals(value));
      try (Watch watch = etcd.client().watch(WatchRequest.prefix("k").fromRevision(1))) {
        for (int seen = 0; seen < 12; ) {
          Changes changes = watch.next();
          assertThat(changes.events()).allMatch(event -> event.keyValue().text().equals(value));
          seen += changes.events().size();
        }
      }
      assertThat(etcd.client().maintenance().snapshot(new ByteArrayOutputStream())).isGreaterThan(12L * value.length());
      assertThatThrownBy(() -> keys.put("k", value.repeat(3)))
          .isInstanceOf(NotDoneException.class)
          .hasMessageContaining("larger than max");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manyRequestsAtOnceGetDistinctRevisions(boolean manualClock) {
    try (Kvorum etcd = builder(manualClock).members(3).start()) {
      List<CompletableFuture<PutResult>> puts =
          IntStream.range(0, 2_000).mapToObj(i -> etcd.client().keys().submit(Put.of("k" + i, "v"))).toList();
      assertThat(puts.stream().map(put -> put.join().revision()).distinct()).hasSize(2_000);
    }
  }

  @Test
  void aClientLogsInAndAgainAfterItsTokenIsGone() throws Exception {
    try (Kvorum etcd = Kvorum.builder().manualClock().flag("bcrypt-cost", "4").start()) {
      Etcd app = etcd.newClient("app", "secret");
      app.keys().put("app/k", "before");
      Users users = etcd.client().users();
      users.add("root", "root");
      users.grantRole("root", "root");
      users.add("app", "secret");
      users.addRole("app");
      users.grant("app", new Permission(Permission.Access.READ_AND_WRITE, KeyRange.prefix("app/")));
      users.grantRole("app", "app");
      users.enableAuth();

      assertThat(value(app, "app/k")).isEqualTo("before");
      etcd.clock().advance(Duration.ofMinutes(6));
      try (Watch watch = app.watch(KeyRange.of("app/k"))) {
        app.keys().put("app/k", "after");
        assertThat(watch.next().events()).hasSize(1);
      }
      assertThatThrownBy(() -> app.keys().get("other")).hasMessageContaining(EtcdError.PERMISSION_DENIED.message());
      assertThatThrownBy(() -> etcd.newClient("app", "wrong").keys().put("app/k", "v"))
          .isInstanceOf(NotDoneException.class)
          .hasMessageContaining(EtcdError.AUTH_FAILED.message());
    }
  }

  @Test
  void portsAreKeptOverARestartAndAdvertised() {
    try (Kvorum etcd = Kvorum.builder().members(3).start()) {
      List<URI> urls = etcd.listen();
      etcd.client().keys().put("k", "v");
      etcd.members().forEach(EmbeddedMember::restart);
      assertThat(etcd.listen()).isEqualTo(urls);
      assertThat(etcd.client().members().list())
          .flatMap(Member::clientUrls)
          .containsExactlyInAnyOrderElementsOf(urls.stream().map(URI::toString).toList());
      for (URI url : urls) {
        try (Etcd remote = Etcd.connect(url.toString())) {
          assertThat(value(remote, "k")).isEqualTo("v");
        }
      }
    }
  }

  @Test
  void compactingDiscardsTheHistory() {
    try (Kvorum etcd = Kvorum.start()) {
      long first = etcd.client().keys().put("k", "1").revision();
      long last = etcd.client().keys().put("k", "2").revision();
      assertThat(etcd.compact()).isEqualTo(last);
      assertThat(etcd.compact()).isEqualTo(last);
      assertThatThrownBy(() -> etcd.client().keys().run(Get.of("k").atRevision(first)))
          .hasMessageContaining(EtcdError.COMPACTED.message());
    }
  }

  @Test
  void aClosedSharedClientIsReplaced() {
    try (Kvorum etcd = Kvorum.start()) {
      assertThat(etcd.client()).isSameAs(etcd.client());
      etcd.client().close();
      assertThat(etcd.client().keys().put("k", "v").revision()).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingEndsWhatClientsWaitForAndLaterUseIsAnError(boolean manualClock) throws Exception {
    Kvorum etcd = builder(manualClock).start();
    Etcd client = etcd.client();
    Watch watch = client.watch(KeyRange.all());
    Lease lease = client.leases().keep(HOUR);
    CompletableFuture<Void> lost = client.lock("lock", lease).lost();
    watch.next();
    etcd.members().getFirst().kill();
    CompletableFuture<PutResult> retried = client.keys().submit(Put.of("k", "v"));

    Thread.currentThread().interrupt();
    etcd.close();
    assertThat(Thread.interrupted()).isTrue();
    etcd.close();

    assertThat(lost).isDone();
    assertThat(lease.hold()).isEqualTo(Lease.Hold.LOST);
    assertThatThrownBy(() -> retried.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(NotDoneException.class);
    assertThatThrownBy(watch::next).hasMessageContaining("closed");
    assertThatThrownBy(() -> client.keys().get("k")).hasMessageContaining("closed");
    EmbeddedMember member = etcd.members().getFirst();
    assertThat(member.isRunning()).isFalse();
    List<Runnable> uses = List.of(etcd::client, etcd::leader, member::restart, member::kill, member::fillDisk);
    for (Runnable use : uses) {
      assertThatIllegalStateException().isThrownBy(use::run).withMessage("this Kvorum is closed");
    }
  }
}
