package dev.kvorum.sim;

import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.client.Noise;
import dev.kvorum.sim.client.NoisyClient;
import dev.kvorum.sim.client.QuietClient;
import dev.kvorum.sim.client.Requests;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.cluster.Scenario;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.sim.world.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// One or two noisy clients and a [QuietClient], on a cluster of their own that has no faults. The quiet client must
/// not starve, each noisy connection must be served, and the members must hold nothing afterwards.
final class StarvationRun {
  private static final long SECOND = 1_000_000_000L;
  private static final long TASK_NANOS = 8_000_000;
  private static final long PROGRESS_NANOS = 30 * SECOND;
  private static final int QUIET_ROUNDS_MAX = 6;

  /// The quiet client begins no further round after this many noisy requests.
  private static final int NOISY_REQUESTS = 200;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Memory memory = new Memory();
  private final Requests values;
  private final List<NoisyClient> noisy = new ArrayList<>();
  private boolean isNoisy = true;
  private boolean hasEnded;

  private StarvationRun(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.values = new Requests(random.split(), 1, 1);
  }

  /// @return the ended cluster, with its finding and its counts
  /// @throws Finding.Found if the responses do not fit the model
  static Cluster play(Scenario scenario, SplittableRandom random, Trace trace) {
    Cluster cluster = new Cluster(new Scheduler(random.split(), trace), random.split(), scenario.withoutFaults(random));
    Logs.to(trace, cluster.scheduler());
    new StarvationRun(cluster, random).play();
    return cluster;
  }

  private void play() {
    cluster.count("run: starvation");
    cluster.useAnonymousClients();
    cluster.heal(cluster.nodes());
    scheduler.spawn(null, "quiet", this::run);
    if (!scheduler.runUntil(() -> hasEnded || cluster.finding() != null, 10 * PROGRESS_NANOS)) {
      cluster.found("progress", "the run with noisy clients does not end");
    }
    cluster.admissionJudge().judgeLogs();
    cluster.end();
    if (cluster.finding() == null) {
      Simulation.judges(cluster, memory).judge();
    }
  }

  private void run() {
    await("members are ready", () -> cluster.nodes().stream().allMatch(Node::isReady));
    for (int i = random.nextInt(2); i < 2; i++) {
      Noise noise = Noise.values()[random.nextInt(Noise.values().length)];
      Node node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
      noisy.add(new NoisyClient(cluster, random.split(), memory, values, noise, node, 100 + 10 * i));
    }
    makeHistory();
    long nanosPerCost = 2_000L << random.nextInt(2);
    cluster.nodes().forEach(node -> node.slowWork(nanosPerCost, TASK_NANOS));
    QuietClient quiet = new QuietClient(cluster, random.split(), memory, values, noisy, nanosPerCost, TASK_NANOS);
    noisy.forEach(client -> client.begin(40 + random.nextInt(60), () -> isNoisy));
    for (int i = 0; i < QUIET_ROUNDS_MAX && noisy.stream().mapToInt(NoisyClient::served).sum() < NOISY_REQUESTS; i++) {
      scheduler.sleep(random.nextLong(40_000_000));
      quiet.askEach();
    }
    await("each noisy connection is served", () -> noisy.stream().allMatch(client -> client.leastServed() > 0));
    isNoisy = false;
    cluster.nodes().forEach(node -> node.slowWork(0, 0));
    await("the noise ends", () -> noisy.stream().allMatch(NoisyClient::isDone));
    cluster.nodes().forEach(cluster.admissionJudge()::awaitIdle);
    KvClient reader = new KvClient(cluster, random.split(), memory, values, 99);
    cluster.nodes().forEach(node -> reader.insist(KvClient.everything(), node, PROGRESS_NANOS));
    hasEnded = true;
  }

  /// A watcher needs many passes for it, if a noisy client watches.
  private void makeHistory() {
    boolean hasWatches = noisy.stream().anyMatch(client -> client.noise() == Noise.OLD_WATCHES);
    for (int i = 0; i < (hasWatches ? 40 : 1); i++) {
      noisy.getFirst().fill();
    }
  }

  private void await(String what, BooleanSupplier condition) {
    long deadline = scheduler.now() + PROGRESS_NANOS;
    while (!condition.getAsBoolean()) {
      if (scheduler.now() > deadline) {
        cluster.found(QuietClient.JUDGE, what + ": not within " + PROGRESS_NANOS / SECOND + " s");
      }
      scheduler.sleep(10_000_000);
    }
  }
}
