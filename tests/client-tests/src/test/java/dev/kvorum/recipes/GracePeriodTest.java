package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Put;
import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The caller reaches only the first of three members, so a fault of that member is an outage for the caller alone.
@Timeout(60)
class GracePeriodTest {
  private final Kvorum cluster = Kvorum.builder().members(3).manualClock().start();
  private final EmbeddedMember link = cluster.members().stream().filter(each -> !each.isLeader()).findFirst().get();
  private final Etcd etcd = cluster.leader().client();
  private final ServiceDiscovery discovery = ServiceDiscovery.open(link.client(), "orders");

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  private void advance(int seconds) {
    cluster.clock().advance(Duration.ofSeconds(seconds));
  }

  /// An instance that does not renew its lease.
  private long put(String id, int ttlSeconds) {
    long lease = etcd.leases().grant(Duration.ofSeconds(ttlSeconds)).id();
    etcd.keys().run(Put.of("orders/" + id, "{\"Addr\":\"" + id + ":1\"}").lease(lease));
    advance(0);
    return lease;
  }

  private List<String> ids() {
    return discovery.instances().stream().map(ServiceInstance::id).toList();
  }

  private void outage(int seconds) {
    link.kill();
    advance(seconds);
    link.restart();
    advance(3);
  }

  @Test
  void anInstanceThatExpiresInAnOutageHasTimeToReturn() {
    put("returns", 10);
    put("dead", 10);
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    discovery.addListener(instances -> sizes.add(instances.size()));
    ServiceDiscovery exact = ServiceDiscovery.open(link.client(), "orders", Duration.ZERO);
    outage(40);
    assertThat(exact.instances()).isEmpty();
    advance(20);
    assertThat(ids()).containsExactly("dead", "returns");
    put("returns", 100);
    advance(10);
    assertThat(ids()).containsExactly("returns");
    assertThat(sizes).containsExactly(2, 1);
  }

  @Test
  void soHasOneThatExpiresSoonAfterIt() {
    put("a", 20);
    outage(5);
    advance(20);
    assertThat(etcd.keys().get("orders/a")).isEmpty();
    assertThat(ids()).containsExactly("a");
    advance(15);
    assertThat(ids()).isEmpty();
  }

  @Test
  void anOutageNeedNotBreakTheConnection() {
    put("a", 6);
    link.pause();
    advance(4);
    link.resume();
    advance(5);
    assertThat(etcd.keys().get("orders/a")).isEmpty();
    assertThat(ids()).containsExactly("a");
  }

  @Test
  void repeatedOutagesDoNotKeepADeadInstanceForEver() {
    put("a", 10);
    for (int i = 0; i < 4; i++) {
      outage(3);
      advance(10);
    }
    assertThat(ids()).isEmpty();
  }

  @Test
  void theTimeOfTheNextOutageDoesNotCount() {
    put("a", 10);
    outage(15);
    outage(100);
    assertThat(ids()).containsExactly("a");
    advance(30);
    assertThat(ids()).isEmpty();
  }

  @Test
  void anInstanceThatLeavesOnPurposeGoesAtOnce() {
    ServiceRegistration during = ServiceRegistration.register(etcd, "orders", "during:1");
    ServiceRegistration after = ServiceRegistration.register(etcd, "orders", "after:1");
    put("deleted", 100);
    put("expired", 10);
    link.kill();
    during.close();
    advance(15);
    link.restart();
    advance(3);
    assertThat(ids()).containsExactly("after:1", "deleted", "expired");

    after.close();
    etcd.keys().delete("orders/deleted");
    advance(0);
    assertThat(ids()).containsExactly("expired");
  }

  @Test
  void anInstanceThatHasRegisteredSinceTheOutageExpiresAsUsual() {
    outage(15);
    put("a", 5);
    advance(6);
    assertThat(ids()).isEmpty();
  }

  @Test
  void aShortInterruptionKeepsNoDeadInstance() {
    put("a", 10);
    link.stop();
    link.restart();
    advance(11);
    assertThat(ids()).isEmpty();
  }

  @Test
  void aRestoreNeitherRemovesNewInstancesNorBringsBackOldOnes(@TempDir Path directory) throws Exception {
    Path data = directory.resolve("data");
    Path backup = directory.resolve("backup");
    try (Kvorum single = Kvorum.builder().dataDir(data).manualClock().start()) {
      EmbeddedMember member = single.members().getFirst();
      ServiceRegistration old = ServiceRegistration.register(single.newClient(), "orders", "old:1");
      member.stop();
      copy(data, backup);
      member.restart();
      old.close();
      ServiceRegistration added = ServiceRegistration.register(single.newClient(), "orders", "new:1");
      List<List<ServiceInstance>> lists = new CopyOnWriteArrayList<>();
      ServiceDiscovery.open(single.newClient(), "orders").addListener(lists::add);

      member.stop();
      Files.move(data, directory.resolve("lost"));
      Files.move(backup, data);
      member.restart();
      assertThat(single.client().keys().get("orders/old:1")).isPresent();
      single.clock().advance(Duration.ofSeconds(5));
      assertThat(lists).containsExactly(List.of(ServiceInstance.of("new:1")));

      added.close();
      single.clock().advance(Duration.ofSeconds(1));
      assertThat(lists.getLast()).as("without another instance").containsExactly(ServiceInstance.of("old:1"));
      single.clock().advance(Duration.ofMinutes(1));
      assertThat(lists.getLast()).isEmpty();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
