package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Users;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/// What all recipes do with missing rights, a closed client and bad arguments.
class RefusalsTest extends RecipeFixture {
  private static List<Callable<BackgroundRecipe>> starts(Etcd client) {
    return List.of(
        () -> PrefixCache.open(client, "app/cache/"),
        () -> LiveConfig.open(client, "app/config/", ConfigValues::asMap),
        () -> ServiceDiscovery.open(client, "app/service"),
        () -> ServiceRegistration.register(client, "app/service", "a:1"));
  }

  private static List<Callable<?>> waits(Etcd client) {
    return List.of(
        new Mutex(client, "app/lock")::acquire,
        new WorkQueue(client, "app/jobs")::take,
        () -> new Barrier(client, "app/gate").await(Duration.ofHours(1)));
  }

  @Test
  void missingRightsAreThrownOrReportedUntilTheyAreGranted() throws Exception {
    Users users = etcd.users();
    for (String name : List.of("root", "app")) {
      users.add(name, "secret");
      users.addRole(name);
      users.grantRole(name, name);
    }
    users.enableAuth();
    Etcd root = cluster.newClient("root", "secret");
    Etcd app = cluster.newClient("app", "secret");
    List<Callable<?>> calls = new ArrayList<>(starts(app));
    calls.addAll(waits(app));
    calls.add(new Counter(app, "app/count")::incrementAndGet);
    for (Callable<?> call : calls) {
      assertThatThrownBy(call::call).isInstanceOf(NotDoneException.class).hasMessageContaining("permission denied");
    }
    assertThat(root.leases().list()).isEmpty();
    LeaderSelector selector = LeaderSelector.start(app, "app/election", "a");
    advance(5);
    assertThat(selector.failure().orElseThrow()).hasMessageContaining("permission denied");

    root.users().grant("app", new Permission(Permission.Access.READ_AND_WRITE, KeyRange.prefix("app/")));
    advance(5);

    assertThat(selector.isLeader()).isTrue();
    new WorkQueue(app, "app/jobs").add("job");
    for (Callable<?> call : calls) {
      assertThat(call.call()).isNotNull();
    }
  }

  @Test
  void closingTheClientEndsEveryWaitAndIsReportedByEveryRecipe() throws Exception {
    HeldLock held = new Mutex(etcd, "app/lock").acquire();
    new Barrier(etcd, "app/gate").hold();
    List<Future<?>> waiters = waits(etcd).stream().<Future<?>>map(this::start).toList();
    List<BackgroundRecipe> recipes = new ArrayList<>();
    recipes.add(LeaderSelector.start(etcd, "app/election", "a"));
    recipes.add(LeaderSelector.start(etcd, "app/election", "b"));
    for (Callable<BackgroundRecipe> start : starts(etcd)) {
      recipes.add(start.call());
    }
    settle();

    etcd.close();
    advance(1);

    assertThat(held.isHeld()).isFalse();
    assertThat(waiters).allSatisfy(waiter -> assertThat(waiter.exceptionNow()).hasMessage("the client is closed"));
    assertThat(recipes)
        .allSatisfy(recipe -> assertThat(recipe.failure().orElseThrow()).hasMessage("the client is closed"));
  }

  @Test
  void badArgumentsAreRefusedAtOnce() {
    assertThatThrownBy(() -> new Mutex(etcd, "")).hasMessage("the name of the mutex must not be empty");
    assertThatThrownBy(() -> new Mutex(etcd, "a", Duration.ofMillis(500))).hasMessageContaining("TTL");
    assertThatThrownBy(() -> new CountingSemaphore(etcd, "a", 0)).hasMessageContaining("at least one permit");
    assertThatThrownBy(() -> new WorkQueue(etcd, "jobs/")).hasMessageContaining("slash");
    assertThatThrownBy(() -> ServiceDiscovery.open(etcd, "orders/")).hasMessageContaining("slash");
    assertThatThrownBy(() -> ServiceRegistration.register(etcd, "a", "")).hasMessageContaining("address");
  }
}
