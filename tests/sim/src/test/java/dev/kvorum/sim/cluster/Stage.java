package dev.kvorum.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.client.Requests;
import dev.kvorum.sim.client.TransferClient;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.Trace;
import dev.kvorum.state.request.Request;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// A cluster and a client, in a world where nothing happens but what a test does.
final class Stage {
  static final long SECOND = 1_000_000_000L;

  final SplittableRandom random;
  final Scheduler scheduler;
  final Cluster cluster;
  final Memory memory = new Memory();
  private final KvClient client;

  Stage(long seed, Scenario scenario) {
    random = new SplittableRandom(seed);
    scheduler = new Scheduler(random.split(), new Trace(null));
    cluster = new Cluster(scheduler, random.split(), scenario);
    client = new KvClient(cluster, random.split(), memory, new Requests(random.split(), 3, 10), 1);
  }

  /// Whether `condition` comes to hold within `nanos`.
  boolean within(long nanos, BooleanSupplier condition) {
    return scheduler.runUntil(condition, scheduler.now() + nanos);
  }

  void pass(long nanos) {
    within(nanos, () -> false);
  }

  /// What `work` gives, which takes simulated time.
  <T> T on(Supplier<T> work) {
    AtomicReference<T> result = new AtomicReference<>();
    scheduler.spawn(null, "test", () -> result.set(work.get()));
    assertThat(within(70 * SECOND, () -> result.get() != null)).as("an answer in time").isTrue();
    return result.get();
  }

  Answer ask(Node node, Request request) {
    return on(() -> client.insist(request, node, 60 * SECOND));
  }

  void moveLeaderTo(Node node) {
    assertThat(on(() -> new TransferClient(cluster, random.split()).insist(node, 30 * SECOND))).isTrue();
  }

  static boolean leads(Node node) {
    return node.member() != null && node.member().isLeader();
  }
}
