package dev.kvorum.interop.trial;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Condition.Relation;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.recipes.Counter;
import dev.kvorum.recipes.Delivery;
import dev.kvorum.recipes.HeldLock;
import dev.kvorum.recipes.LeaderSelector;
import dev.kvorum.recipes.Mutex;
import dev.kvorum.recipes.ServiceDiscovery;
import dev.kvorum.recipes.ServiceRegistration;
import dev.kvorum.recipes.WorkQueue;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// One application at each member. They share a mutex, a leadership, a counter and a queue, and discover each other.
/// An application has one endpoint, so it loses its locks when its member is away.
final class RecipeClients implements AutoCloseable {
  static final String USER = "application";
  static final String PREFIX = "recipes/";

  private static final String SERVICE = PREFIX + "service";
  private static final String OVERLAPS = PREFIX + "overlaps/";
  private static final Duration TTL = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final List<Etcd> clients = new ArrayList<>();
  private final List<Runnable> closes = new ArrayList<>();
  private final List<ServiceDiscovery> discoveries = new ArrayList<>();
  private final AtomicLong highestCount = new AtomicLong();
  /// The items that were added, and that no consumer has got yet.
  private final Set<String> undelivered = ConcurrentHashMap.newKeySet();

  RecipeClients(EnduranceCluster members, ClientThreads threads) {
    for (Node node : members.nodes()) {
      Etcd etcd = members.connect(USER, List.of(node));
      clients.add(etcd);
      closes.add(ServiceRegistration.register(etcd, SERVICE, node.name() + ":80")::close);
      ServiceDiscovery discovery = ServiceDiscovery.open(etcd, SERVICE);
      discoveries.add(discovery);
      closes.add(discovery::close);
      LeaderSelector selector = LeaderSelector.start(etcd, PREFIX + "leader", node.name(), TTL);
      closes.add(selector::close);
      Mutex mutex = new Mutex(etcd, PREFIX + "mutex", TTL);
      Counter counter = new Counter(etcd, PREFIX + "counter");
      WorkQueue queue = new WorkQueue(etcd, PREFIX + "queue/jobs", TTL);
      threads.repeat("locks", PAUSE, () -> lock(etcd, mutex));
      threads.repeat("elections", PAUSE, () -> selector.leadership().ifPresent(held -> write(etcd, "leader", held)));
      threads.repeat("queued items", PAUSE.multipliedBy(2), () -> produce(counter, queue));
      threads.repeat("polls of the queue", PAUSE, () -> consume(queue));
    }
  }

  private static void lock(Etcd etcd, Mutex mutex) throws InterruptedException {
    Optional<HeldLock> acquired = mutex.tryAcquire(TTL);
    if (acquired.isPresent()) {
      try (HeldLock held = acquired.get()) {
        write(etcd, "mutex", held);
      }
      write(etcd, "mutex", acquired.get()); // like a holder that has not heard of its loss
    }
  }

  /// Stores the fencing token under the guard. The transaction itself records an overlap with a later holder, so that
  /// a lost response hides none.
  private static void write(Etcd etcd, String lock, HeldLock held) {
    String key = PREFIX + "tokens/" + lock;
    String token = "%019d".formatted(held.fencingToken());
    Txn write =
        Txn.when(Condition.value(key, Relation.GREATER, token))
            .then(Put.of(OVERLAPS + lock, token))
            .otherwise(Put.of(key, token));
    var _ = etcd.keys().run(Txn.when(held.guard()).then(write));
  }

  private void produce(Counter counter, WorkQueue queue) {
    long before = highestCount.get();
    long count = counter.incrementAndGet();
    if (count <= before) {
      throw new Finding.Found("a counter counts once", "it has returned " + count + " after " + before);
    }
    highestCount.accumulateAndGet(count, Math::max);
    String item = Long.toString(count);
    undelivered.add(item);
    try {
      queue.add(item);
    } catch (RuntimeException e) {
      undelivered.remove(item);
      throw e;
    }
  }

  private void consume(WorkQueue queue) throws InterruptedException {
    Optional<Delivery> polled = queue.poll(PAUSE);
    if (polled.isPresent()) {
      try (Delivery delivery = polled.get()) {
        undelivered.remove(delivery.text());
        var _ = delivery.ack();
      }
    }
  }

  /// Judges all that has happened so far. All members must be healthy.
  void requireGuarantees() {
    Etcd etcd = clients.getFirst();
    List<KeyValue> overlaps =
        Retries.untilAnswered("a read of " + OVERLAPS, () -> etcd.keys().get(KeyRange.prefix(OVERLAPS)).keyValues());
    if (!overlaps.isEmpty()) {
      throw new Finding.Found("a lock has one holder that writes", "a holder has written after the next: " + overlaps);
    }
    Set<String> queued = Set.copyOf(undelivered);
    Await.until("the queue delivers " + queued, () -> Collections.disjoint(queued, undelivered));
    Await.until(
        "each application discovers all applications",
        () -> discoveries.stream().allMatch(discovery -> discovery.instances().size() == clients.size()));
  }

  @Override
  public void close() {
    closes.forEach(Runnable::run);
    clients.forEach(Etcd::close);
  }
}
