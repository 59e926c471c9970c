package dev.kvorum.interop.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.interop.locks.Deployment;
import dev.kvorum.interop.locks.Deployment.Route;
import dev.kvorum.recipes.HeldLock;
import dev.kvorum.recipes.LeaderSelector;
import dev.kvorum.recipes.LiveConfig;
import dev.kvorum.recipes.PrefixCache;
import dev.kvorum.recipes.ServiceDiscovery;
import dev.kvorum.recipes.ServiceInstance;
import dev.kvorum.recipes.ServiceRegistration;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The recipes keep running while `etcdutl` restores a snapshot. The restored cluster has the same ID, and has passed
/// the old revision before the recipes reach it. At the old revision, the histories of the cached prefix differ only
/// in one value beyond the first 256 keys, which the client's watch cannot detect.
@Timeout(300)
class RestoreTest {
  private static final List<String> BUMP = List.of("--bump-revision=1000000", "--mark-compacted");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private final List<List<KeyValue>> storeStates = new ArrayList<>();
  private final List<List<KeyValue>> cacheStates = new CopyOnWriteArrayList<>();

  @CiTier
  @ParameterizedTest
  @CsvSource({"KVORUM, false", "ETCD, true"})
  void recipesRecoverOnOneMember(ServerProgram server, boolean bumpsRevision) throws Exception {
    check(server, 1, bumpsRevision ? BUMP : List.of());
  }

  @LongTier
  @ParameterizedTest
  @CsvSource({"KVORUM, false", "KVORUM, true", "ETCD, false", "ETCD, true"})
  void recipesRecoverOnThreeMembers(ServerProgram server, boolean bumpsRevision) throws Exception {
    check(server, 3, bumpsRevision ? BUMP : List.of());
  }

  private void check(ServerProgram server, int members, List<String> flags) throws Exception {
    try (Deployment deployment = server.deployment(directory)) {
      deployment.start(members);
      try (Etcd etcd = deployment.connect(Route.DIRECT)) {
        for (int first = 100; first < 400; first += 100) {
          Put[] puts = IntStream.range(first, first + 100).mapToObj(i -> Put.of("data/" + i, "0")).toArray(Put[]::new);
          etcd.keys().run(Txn.of(puts));
        }
        write(etcd, "data/100", "saved");
        restoreUnderRecipes(deployment, etcd, flags);
      }
    }
  }

  /// The snapshot has the leases and keys of the early recipes, but not those of the late recipes.
  private void restoreUnderRecipes(Deployment deployment, Etcd etcd, List<String> flags) throws Exception {
    try (PrefixCache cache = PrefixCache.open(etcd, "data/");
        LiveConfig<String> config = LiveConfig.open(etcd, "data/", values -> values.getString("390"));
        ServiceDiscovery discovery = ServiceDiscovery.open(etcd, "orders");
        ServiceRegistration early = ServiceRegistration.register(etcd, "orders", instance("early", "1"));
        LeaderSelector earlyLeader = LeaderSelector.start(etcd, "early", "value")) {
      cache.addListener((state, _) -> cacheStates.add(state.stream().toList()));
      awaitGuardedWrite(etcd, earlyLeader);
      Path snapshot = deployment.saveSnapshot();
      diverge(etcd, "lost");
      early.updateMetadata(Map.of("version", "2"));
      try (ServiceRegistration late = ServiceRegistration.register(etcd, "orders", instance("late", "1"));
          LeaderSelector lateLeader = LeaderSelector.start(etcd, "late", "value")) {
        List<ServiceInstance> instances = List.of(instance("early", "2"), instance("late", "1"));
        Await.equal(instances, discovery::instances);
        Await.equal("lost", config::get);
        awaitCache();
        awaitGuardedWrite(etcd, lateLeader);
        HeldLock lostLeadership = lateLeader.leadership().orElseThrow();
        Condition lostGuard = lostLeadership.guard();
        long oldRevision = etcd.keys().put("other", "").revision();

        deployment.restore(snapshot, flags, restored -> writeOtherHistory(restored, oldRevision));

        awaitCache();
        Await.equal("restored", config::get);
        Await.equal(instances, () -> storedInstances(etcd));
        Await.equal(instances, discovery::instances);
        Await.equal(true, () -> early.isRegistered() && late.isRegistered());
        awaitGuardedWrite(etcd, earlyLeader);
        awaitGuardedWrite(etcd, lateLeader);
        assertThat(lostLeadership.lost()).succeedsWithin(Await.LONG);
        assertThat(writes(etcd, lostGuard)).isFalse();

        write(etcd, "data/390", "followed");
        awaitCache();
        Await.equal("followed", config::get);
      }
    }
  }

  private void diverge(Etcd etcd, String value) {
    write(etcd, "data/390", value);
    write(etcd, "data/100", "the same in both histories");
  }

  private void writeOtherHistory(Etcd etcd, long oldRevision) {
    diverge(etcd, "restored");
    long revision;
    do {
      revision = etcd.keys().put("other", "").revision();
    } while (revision <= oldRevision);
    write(etcd, "data/399", "a resumed watch would add this value to the lost history");
  }

  private void write(Etcd etcd, String key, String value) {
    etcd.keys().put(key, value);
    storeStates.add(etcd.keys().get(KeyRange.prefix("data/")).keyValues());
  }

  /// Waits for the store's last state, and fails at the first state that the store never had.
  private void awaitCache() throws Exception {
    Await.equal(
        true,
        () -> {
          List<Integer> seen = cacheStates.stream().map(storeStates::indexOf).toList();
          assertThat(seen).as("the cache's states, as indexes of the store's states").doesNotContain(-1).isSorted();
          return seen.contains(storeStates.size() - 1);
        });
  }

  private static ServiceInstance instance(String id, String version) {
    return new ServiceInstance(id, "127.0.0.1:1", Map.of("version", version));
  }

  private static List<ServiceInstance> storedInstances(Etcd etcd) {
    try (ServiceDiscovery fresh = ServiceDiscovery.open(etcd, "orders")) {
      return fresh.instances();
    }
  }

  private static void awaitGuardedWrite(Etcd etcd, LeaderSelector selector) throws Exception {
    Await.equal(true, () -> selector.leadership().filter(held -> writes(etcd, held.guard())).isPresent());
  }

  private static boolean writes(Etcd etcd, Condition guard) {
    return etcd.keys().run(Txn.when(guard).then(Put.of("other", ""))).succeeded();
  }
}
