package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Put;
import dev.kvorum.client.RequestException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceCatalogTest extends RecipeFixture {
  private static final Duration GRACE = Duration.ofSeconds(30);

  private final AtomicInteger changes = new AtomicInteger();

  private ServiceCatalog catalog(Etcd client, String root, @Nullable SnapshotFile file) {
    ServiceCatalog catalog = ServiceCatalog.of(client, root, GRACE, file);
    catalog.addListener(changes::incrementAndGet);
    return catalog;
  }

  private void put(String key, String address) {
    keys.put(key, "{\"Addr\":\"" + address + "\"}");
  }

  private <T> T answer(CompletableFuture<T> question) {
    settle();
    return question.resultNow();
  }

  @Test
  void theRootAnswersAsTheServiceDoesAndOnlyChangesAreAnnounced() {
    List.of("s/a/1", "s/a/b/2", "s/a-b/1", "s/note", "s//1", "s0/1").forEach(key -> put(key, "h:1"));
    ServiceCatalog separate = catalog(etcd, "s", null);
    ServiceCatalog whole = catalog(etcd, "s/", null);
    assertThat(answer(whole.names())).containsExactlyInAnyOrder("a", "a-b");
    for (String service : List.of("a", "a/b", "unknown")) {
      assertThat(whole.instances(service).resultNow()).isEqualTo(answer(separate.instances(service)));
    }
    List<ServiceInstance> untouched = whole.instances("a-b").resultNow();
    put("s/a/1", "h:1");
    member.stop();
    member.restart();
    advance(5);
    assertThat(changes).hasValue(0);

    put("s/a/b/2", "h:2");
    settle();
    assertThat(changes).hasPositiveValue();
    assertThat(whole.instances("a").resultNow()).extracting(ServiceInstance::address).containsExactly("h:1", "h:2");
    assertThat(whole.instances("a-b").resultNow()).isSameAs(untouched);
  }

  @Test
  void namesThatHaveFailedAreAnnouncedWhenTheClusterIsBack() {
    put("s/a/1", "h:1");
    member.kill();
    ServiceCatalog catalog = catalog(etcd, "s", null);
    CompletableFuture<List<String>> names = catalog.names();
    advance(20);
    assertThat(names.exceptionNow()).isInstanceOf(RequestException.class);
    assertThat(catalog.whyBehind()).isPresent();
    member.restart();
    advance(5);
    assertThat(changes).hasValue(1);
    assertThat(catalog.names().resultNow()).containsExactly("a");
    assertThat(catalog.whyBehind()).isEmpty();
  }

  @Test
  void aUserWhoMayNotReadTheRootGetsAnyNumberOfServices() {
    put("s/a99/1", "h:1");
    Etcd app = restrictTo("s/a");
    ServiceCatalog catalog = catalog(app, "s", null);
    var all = IntStream.range(0, 100).mapToObj(i -> catalog.instances("a" + i)).toList();
    CompletableFuture<List<ServiceInstance>> denied = catalog.instances("b");
    assertThat(answer(all.getLast())).hasSize(1);
    assertThat(all).allSatisfy(each -> assertThat(each).isCompleted());
    assertThat(denied.exceptionNow()).hasMessageContaining("permission denied");
    advance(5);
    assertThat(catalog.whyBehind()).isEmpty();
  }

  @Test
  void aServiceIsFollowedAfterTheUserHasLostTheRootAndKeptAfterItIsDeniedToo() {
    List.of("s/a/1", "s/b/1").forEach(key -> put(key, "old:1"));
    Etcd app = restrictTo("s/", "s/a/");
    Etcd root = cluster.newClient("root", "secret");
    ServiceCatalog catalog = catalog(app, "s", null);
    ServiceCatalog ofRetired = catalog(app, "s", null);
    answer(catalog.names());
    answer(ofRetired.instances("retired"));
    root.users().revokeRole("app", "s/");
    member.stop();
    member.restart();
    root.keys().put("s/a/1", "{\"Addr\":\"new:1\"}");
    for (int i = 0; i < 2; i++) {
      advance(5);
      assertThat(catalog.instances("b").resultNow()).hasSize(1);
      assertThat(catalog.instances("a").resultNow().getFirst().address()).isEqualTo(i == 0 ? "old:1" : "new:1");
    }
    assertThat(catalog.whyBehind().orElseThrow()).hasMessageContaining("permission denied");
    assertThat(ofRetired.whyBehind()).isEmpty();
  }

  @Test
  void aFileAddsNoInstanceToAServiceThatHasOneAndHidesNoRefusal(@TempDir Path directory) {
    try (SnapshotFile file = SnapshotFile.open(directory.resolve("cache"), "", Assertions::fail)) {
      Bytes value = Bytes.of("{\"Addr\":\"h:1\"}");
      KeyValue gone = new KeyValue(Bytes.of("s/a/gone"), value, 1, 1, 1, 7);
      file.save(List.of(KeyRange.prefix("s/")), Snapshot.of(1, List.of(gone)));
      put("s/a/live", "h:2");
      member.kill();
      ServiceCatalog late = catalog(etcd, "s", file);
      late.instances("a");
      advance(5);
      member.restart();
      advance(3);
      assertThat(late.instances("a").resultNow()).extracting(ServiceInstance::id).containsExactly("live");

      ServiceCatalog denied = catalog(restrictTo("other/"), "s", file);
      denied.names();
      advance(5);
      assertThat(denied.names().exceptionNow()).hasMessageContaining("permission denied");
    }
  }

  @Test
  void unknownNamesDoNotPileUp() {
    put("prices/1", "h:1");
    ServiceCatalog catalog = catalog(etcd, "", null);
    catalog.instances("prices").join();
    for (int i = 0; i < ServiceCatalog.SERVICES_MAX; i++) {
      assertThat(catalog.instances("unknown-" + i).join()).isEmpty();
    }
    assertThat(catalog.names().join()).containsExactly("prices", "unknown-" + (ServiceCatalog.SERVICES_MAX - 1));
  }

  @Test
  void theFileAnswersInAnOutageButNotBesideAClusterThatDoes(@TempDir Path directory) {
    Path path = directory.resolve("cache");
    long lease = etcd.leases().grant(Duration.ofHours(1)).id();
    keys.run(Put.of("s/a/1", "{\"Addr\":\"h:1\"}").lease(lease));
    try (SnapshotFile file = SnapshotFile.open(path, "", Assertions::fail);
        ServiceCatalog first = catalog(etcd, "s", file)) {
      answer(first.names());
    }
    etcd.leases().revoke(lease);
    SnapshotFile old = SnapshotFile.open(path, "", Assertions::fail);
    try (SnapshotFile file = SnapshotFile.open(path, "", Assertions::fail);
        ServiceCatalog second = catalog(etcd, "s", file)) {
      assertThat(answer(second.instances("a"))).isEmpty();
    }

    member.kill();
    try (old; ServiceCatalog third = catalog(etcd, "s", old)) {
      CompletableFuture<List<ServiceInstance>> instances = third.instances("a");
      advance(3);
      assertThat(instances.resultNow()).hasSize(1);
      assertThat(third.whyBehind()).isPresent();
      member.restart();
      advance(20);
      assertThat(third.instances("a").resultNow()).hasSize(1);
      advance(20);
      assertThat(third.instances("a").resultNow()).isEmpty();
    }
  }
}
