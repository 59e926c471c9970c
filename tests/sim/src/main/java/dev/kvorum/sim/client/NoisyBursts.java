package dev.kvorum.sim.client;

import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.cluster.Trouble;
import dev.kvorum.sim.world.Scheduler;
import java.util.SplittableRandom;

/// The noisy clients of act one. Each has one burst, during which the members work slowly. Half of the bursts begin
/// right after a fault, and half are charged so much that they fill the memory budget.
public final class NoisyBursts {
  private static final int BURSTS_MAX = 3;
  private static final int REQUESTS_MAX = 120;
  private static final long POLL_NANOS = 50_000_000;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final Trouble trouble;
  private final SplittableRandom random;
  private final Memory memory;
  private final Requests values;
  private boolean isBursting;

  public NoisyBursts(Cluster cluster, Trouble trouble, SplittableRandom random, Memory memory, Requests values) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.trouble = trouble;
    this.random = random;
    this.memory = memory;
    this.values = values;
  }

  public void begin() {
    cluster.count("run: noise among faults");
    int bursts = 1 + random.nextInt(BURSTS_MAX);
    scheduler.spawn(
        null,
        "noise",
        () -> {
          for (int i = 0; i < bursts; i++) {
            scheduler.sleep(random.nextLong(cluster.scenario().actOneNanos() / (bursts + 1)));
            int awaited = trouble.happened() + (cluster.scenario().troubleEveryNanos() > 0 ? random.nextInt(2) : 0);
            while (!cluster.isHealing() && (trouble.happened() < awaited || cluster.anyUp(random) == null)) {
              scheduler.sleep(POLL_NANOS);
            }
            Node node = cluster.anyUp(random);
            if (node != null && !cluster.isHealing()) {
              burst(node, 100 + 10 * i);
            }
          }
        });
  }

  public boolean isBursting() {
    return isBursting;
  }

  private void burst(Node node, int number) {
    isBursting = true;
    Noise noise = Noise.values()[random.nextInt(Noise.values().length)];
    NoisyClient client = new NoisyClient(cluster, random.split(), memory, values, noise, node, number);
    client.fill();
    client.weigh(random.nextBoolean() ? 1 : 256 << random.nextInt(4));
    Node leader = cluster.leader();
    int troubles = trouble.happened();
    long nanosPerCost = 500L << random.nextInt(5);
    long taskNanos = 1_000_000L << random.nextInt(4);
    cluster.nodes().forEach(each -> each.slowWork(nanosPerCost, taskNanos));
    client.begin(20 + random.nextInt(70), () -> client.sent() < REQUESTS_MAX && !cluster.isHealing());
    while (!client.isDone() && !cluster.isHealing()) {
      scheduler.sleep(POLL_NANOS);
    }
    cluster.nodes().forEach(each -> each.slowWork(0, 0));
    if (trouble.happened() > troubles) {
      cluster.count("noise: burst with a fault");
    }
    if (cluster.leader() != leader) {
      cluster.count("noise: burst with a change of leader");
    }
    while (!client.isDone()) {
      scheduler.sleep(POLL_NANOS);
    }
    isBursting = false;
  }
}
