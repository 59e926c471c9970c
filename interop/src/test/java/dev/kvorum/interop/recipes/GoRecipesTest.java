package dev.kvorum.interop.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.grpc.EtcdNameResolverProvider;
import dev.kvorum.interop.locks.Deployment;
import dev.kvorum.interop.locks.Deployment.Route;
import dev.kvorum.recipes.Barrier;
import dev.kvorum.recipes.Delivery;
import dev.kvorum.recipes.DistributedLock;
import dev.kvorum.recipes.HeldLock;
import dev.kvorum.recipes.LeaderSelector;
import dev.kvorum.recipes.Mutex;
import dev.kvorum.recipes.ReadWriteMutex;
import dev.kvorum.recipes.ServiceDiscovery;
import dev.kvorum.recipes.ServiceInstance;
import dev.kvorum.recipes.ServiceRegistration;
import dev.kvorum.recipes.WorkQueue;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.Tier;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.NameResolverRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The recipes of Kvorum and of etcd's Go client work together on the same keys.
@CiTier
@ParameterizedClass
@EnumSource(ServerProgram.class)
@Timeout(120)
class GoRecipesTest {
  private static @Nullable Deployment deployment;

  @Parameter ServerProgram server = ServerProgram.KVORUM;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Etcd etcd;
  private GoClient go;

  @BeforeParameterizedClassInvocation
  static void startCluster(ServerProgram server, @TempDir Path directory) throws IOException {
    deployment = server.deployment(directory);
    deployment.start(Tier.count(1, 3));
  }

  @AfterParameterizedClassInvocation
  static void stopCluster() {
    Objects.requireNonNull(deployment).close();
  }

  @BeforeEach
  void connect() throws IOException {
    Deployment cluster = Objects.requireNonNull(deployment);
    etcd = cluster.connect(Route.DIRECT);
    etcd.keys().delete(KeyRange.all());
    go = new GoClient(cluster.endpoints(Route.DIRECT));
  }

  @AfterEach
  void disconnect() {
    go.close();
    threads.shutdownNow();
    etcd.close();
  }

  private DistributedLock lock(String kind) {
    return switch (kind) {
      case "mutex" -> new Mutex(etcd, "lock");
      case "read-lock" -> new ReadWriteMutex(etcd, "lock").readLock();
      case "write-lock" -> new ReadWriteMutex(etcd, "lock").writeLock();
      default -> throw new IllegalArgumentException(kind);
    };
  }

  private void awaitKeyCount(String prefix, long count) throws Exception {
    Await.equal(count, () -> etcd.keys().get(KeyRange.prefix(prefix)).count());
  }

  @ParameterizedTest
  @CsvSource({"mutex, mutex", "write-lock, write-lock", "write-lock, read-lock", "read-lock, write-lock"})
  void holdersExcludeEachOtherInBothDirections(String javaKind, String goKind) throws Exception {
    DistributedLock lock = lock(javaKind);
    try (HeldLock _ = lock.acquire()) {
      assertThat(go.send(goKind + " lock")).isEqualTo("waiting");
    }
    assertThat(go.nextLine()).isEqualTo("ok");

    assertThat(lock.tryAcquire(Duration.ZERO)).isEmpty();
    Future<HeldLock> waiter = threads.submit(lock::acquire);
    awaitKeyCount("lock/", 2);
    assertThat(waiter).isNotDone();
    go.run("unlock");
    waiter.get().close();
  }

  @Test
  void readersShareInBothOrders() throws Exception {
    try (HeldLock first = lock("read-lock").acquire()) {
      go.run("read-lock lock");
      try (HeldLock third = lock("read-lock").tryAcquire(Duration.ZERO).orElseThrow()) {
        assertThat(List.of(first, third)).allMatch(HeldLock::isHeld);
      }
    }
  }

  @Test
  void aReaderDoesNotOvertakeAWaitingGoWriter() throws Exception {
    try (HeldLock _ = lock("read-lock").acquire()) {
      assertThat(go.send("write-lock lock")).isEqualTo("waiting");
      assertThat(lock("read-lock").tryAcquire(Duration.ZERO)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"mutex", "write-lock"})
  void competingHoldersLoseNoIncrement(String kind) throws Exception {
    int rounds = Tier.count(8, 100);
    etcd.keys().put("count", "0");
    go.run("increment count");
    Future<?> java =
        threads.submit(
            () -> {
              for (int i = 0; i < rounds; i++) {
                try (HeldLock _ = lock(kind).acquire()) {
                  etcd.keys().put("count", String.valueOf(count() + 1));
                }
              }
              return null;
            });
    for (int i = 0; i < rounds; i++) {
      String answer = go.send(kind + " lock");
      assertThat(answer.equals("waiting") ? go.nextLine() : answer).isEqualTo("ok");
      go.run("increment count");
      go.run("unlock");
    }
    java.get();

    assertThat(count()).isEqualTo(1 + 2 * rounds);
  }

  private int count() {
    return Integer.parseInt(etcd.keys().get("count").orElseThrow().text());
  }

  @Test
  void leadersExcludeAndSeeEachOther() throws Exception {
    go.run("campaign election go");
    try (LeaderSelector selector = LeaderSelector.start(etcd, "election", "java")) {
      awaitKeyCount("election/", 2);
      Await.equal(Optional.of("go"), selector::leader);
      assertThat(selector.isLeader()).isFalse();

      go.run("unlock");
      Await.equal(true, selector::isLeader);
      assertThat(go.send("leader election")).isEqualTo("java");
      assertThat(go.send("campaign election go")).isEqualTo("waiting");
    }
    assertThat(go.nextLine()).isEqualTo("ok");
  }

  @Test
  void aBarrierBlocksTheOtherSide() throws Exception {
    Barrier barrier = new Barrier(etcd, "barrier");
    assertThat(barrier.hold()).isTrue();
    assertThat(go.send("hold barrier")).isEqualTo("error: key already exists");
    assertThat(go.send("await barrier")).isEqualTo("waiting");
    barrier.release();
    assertThat(go.nextLine()).isEqualTo("ok");

    go.run("hold barrier");
    Future<Boolean> waiter = threads.submit(() -> barrier.await(Await.LONG));
    assertThat(barrier.hold()).isFalse();
    assertThat(barrier.await(Duration.ZERO)).isFalse();
    go.run("release barrier");
    assertThat(waiter.get()).isTrue();
  }

  @Test
  void aQueueKeepsTheOrderOfBothSides() throws Exception {
    WorkQueue queue = new WorkQueue(etcd, "queue");
    for (int i = 1; i <= 2; i++) {
      go.run("enqueue queue go" + i);
      queue.add("java" + i);
    }
    for (String item : List.of("go1", "java1")) {
      try (Delivery delivery = queue.take()) {
        assertThat(delivery.text()).isEqualTo(item);
        assertThat(delivery.ack()).isTrue();
      }
    }
    assertThat(go.send("dequeue queue")).isEqualTo("go2");
    assertThat(go.send("dequeue queue")).isEqualTo("java2");
  }

  @Test
  void aGoConsumerTakesAClaimedItemButNotTheClaim() throws Exception {
    WorkQueue queue = new WorkQueue(etcd, "queue");
    queue.add("first");
    try (Delivery delivery = queue.take()) {
      assertThat(go.send("dequeue queue")).isEqualTo("first");
      assertThat(go.send("dequeue queue")).isEqualTo("waiting");
      assertThat(delivery.ack()).isFalse();
    }
    queue.add("second");
    assertThat(go.nextLine()).isEqualTo("second");
  }

  /// Removed servers keep running, so only the resolver can end the calls to them.
  @ParameterizedTest
  @CsvSource({"orders, orders", "/services/orders, %2Fservices%2Forders"})
  void bothResolversFollowTheServersOfBothSides(String service, String authority) throws Exception {
    String target = "etcd:///" + service;
    NameResolverRegistry registry = new NameResolverRegistry();
    registry.register(new EtcdNameResolverProvider(etcd));
    ManagedChannel channel =
        Grpc.newChannelBuilder(target, InsecureChannelCredentials.create(), registry)
            .defaultLoadBalancingPolicy("round_robin")
            .build();
    try (IdentityServer java = IdentityServer.start(etcd, service, "java")) {
      awaitAnswers(channel, target, "java@" + authority);
      go.run("serve " + service + " go/1 null");
      go.run("serve " + service + " go/2 null");
      awaitAnswers(channel, target, "java@" + authority, "go/1@" + authority, "go/2@" + authority);
      go.run("deregister " + service + " go/1");
      java.registration().close();
      awaitAnswers(channel, target, "go/2@" + authority);
    } finally {
      channel.shutdownNow();
    }
  }

  private void awaitAnswers(ManagedChannel channel, String target, String... expected) throws Exception {
    Await.equal(Set.of(expected), () -> distinctAnswers(() -> IdentityServer.call(channel)));
    Await.equal(Set.of(expected), () -> distinctAnswers(() -> go.send("call " + target)));
  }

  private static Set<String> distinctAnswers(Callable<String> call) throws Exception {
    Set<String> answers = new HashSet<>();
    for (int i = 0; i < 6; i++) {
      answers.add(call.call());
    }
    return answers;
  }

  @Test
  void goReadsJavaMetadata() throws Exception {
    ServiceInstance instance = new ServiceInstance("java", "127.0.0.1:1", Map.of("note", "\"é😀\"\n\\", "zone", "a"));
    try (ServiceRegistration registration = ServiceRegistration.register(etcd, "orders", instance)) {
      Await.equal("{\"note\":\"\\\"é😀\\\"\\n\\\\\",\"zone\":\"a\"}", () -> go.send("metadata orders java"));
      registration.updateMetadata(Map.of("zone", "b"));
      Await.equal("{\"zone\":\"b\"}", () -> go.send("metadata orders java"));
    }
  }

  @Test
  void javaReadsGoMetadataOfAnyType() throws Exception {
    go.run("serve orders a {\"note\":\"<é😀>\\n\",\"weight\":3,\"tags\":[\"x\",{\"y\":true}]}");
    go.run("serve orders b null");
    go.run("serve orders c \"text\"");
    try (ServiceDiscovery discovery = ServiceDiscovery.open(etcd, "orders")) {
      assertThat(discovery.instances().stream().map(ServiceInstance::metadata))
          .containsExactly(
              Map.of("note", "<é😀>\n", "weight", "3", "tags", "[\"x\",{\"y\":true}]"),
              Map.of(),
              Map.of("value", "text"));
    }
  }
}
