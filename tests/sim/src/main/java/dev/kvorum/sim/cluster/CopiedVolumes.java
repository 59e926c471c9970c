package dev.kvorum.sim.cluster;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.client.Requests;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.model.Kv;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A run of its own: all volumes of a self-healing cluster are copied at different times, and put back. The members
/// then start in any order, among kills, pauses and partitions.
///
/// Such a cluster has two histories, so most judges do not apply. The judge *copies* requires that each ready member
/// has all writes that were acknowledged after the restore, and that all members become ready with the same keys.
public final class CopiedVolumes {
  private static final String JUDGE = "copies";
  private static final long SECOND = 1_000_000_000L;
  private static final long HEALTH_NANOS = 600 * SECOND;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final KvClient client;
  private final SelfHealing health;
  private final Set<Bytes> acknowledged = new HashSet<>();
  private int writes;
  private boolean hasReplaced;

  public CopiedVolumes(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.client = new KvClient(cluster, random.split(), new Memory(), new Requests(random.split(), 1, 1), 0);
    this.health = new SelfHealing(cluster, new Trouble(cluster, random.split()), random.split());
  }

  public void play() {
    cluster.network().weather(Weather.FAIR);
    await("no cluster is founded", health::isHealthy);
    Map<Node, SimDisk> copies = takeCopies();
    boolean areImages = random.nextInt(3) > 0;
    cluster.count("fault: all volumes put back from " + (areImages ? "images" : "files") + " of different ages");
    cluster.judgeOnly(Set.of(JUDGE, "starts", "stops", "runs", "nothing throws", "one cluster"));
    acknowledged.clear();
    copies.forEach(
        (node, copy) -> {
          if (areImages) {
            new Volume(cluster, node).restoreImage(copy);
          } else {
            new Volume(cluster, node).restoreFiles(copy);
          }
        });
    for (int i = 0; i < 8 * cluster.nodes().size() && cluster.finding() == null; i++) {
      step();
    }
    cluster.network().heal();
    cluster.onHealingStep(this::followAdvice);
    await("the members do not all serve the same keys", () -> health.isHealthy() && haveSameKeys());
  }

  /// A member cannot tell a leader that it has removed from the former peer of a recovered member. It waits.
  private void followAdvice(Node node, HealingEvent event) {
    if (event.step() == HealingStep.WAITING && event.why().contains("this member has removed")) {
      cluster.count("fault: operator empties a copy that has removed the leader");
      scheduler.after(0, () -> new Volume(cluster, node).wipe());
    }
  }

  /// Between two copies, clients write, leaders change, members fall behind, and one may be replaced.
  private Map<Node, SimDisk> takeCopies() {
    List<Node> order = new ArrayList<>(cluster.nodes());
    Collections.shuffle(order, random);
    Map<Node, SimDisk> copies = new LinkedHashMap<>();
    for (Node node : order) {
      copies.put(node, node.disk().copy());
      for (int round = random.nextInt(3); round > 0; round--) {
        Node leader = cluster.leader();
        (leader != null && random.nextBoolean() ? leader : anyNode()).kill();
        scheduler.runUntil(() -> cluster.leader() != null, scheduler.now() + 3 * SECOND);
        write(random.nextInt(1 << random.nextInt(6)));
        await("the cluster is not healthy between the copies", health::isHealthy);
      }
      write(random.nextInt(10));
      if (!hasReplaced && cluster.nodes().size() > 2 && random.nextInt(8) == 0) {
        hasReplaced = true;
        new Volume(cluster, anyNode()).wipe();
        await("a member is not replaced between the copies", health::isHealthy);
      }
    }
    return copies;
  }

  private void step() {
    Node node = anyNode();
    switch (random.nextInt(10)) {
      case 0 -> node.kill();
      case 1 -> Optional.ofNullable(cluster.leader()).ifPresent(Node::kill);
      case 2 -> Optional.ofNullable(node.host()).ifPresent(host -> host.pause(random.nextLong(6 * SECOND)));
      case 3 -> {
        List<Long> others = cluster.nodes().stream().filter(other -> other != node).map(Node::address).toList();
        cluster.network().partition(List.of(node.address()), others);
      }
      case 4 -> cluster.network().heal();
      default -> node.start();
    }
    pass(10_000_000L << random.nextInt(9));
    write(random.nextInt(1 << random.nextInt(5)));
    if (node.isReady()) {
      readAll(node);
    }
  }

  private Node anyNode() {
    return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
  }

  private void write(int count) {
    for (int i = 0; i < count; i++) {
      Node leader = cluster.leader();
      Bytes key = Bytes.utf8("k" + writes++);
      if (leader == null || !leader.isReady() || !(ask(leader, Request.Put.of(key, key)) instanceof Answer.Put)) {
        return;
      }
      acknowledged.add(key);
    }
  }

  private boolean haveSameKeys() {
    Set<Optional<List<Kv>>> answers = cluster.nodes().stream().map(this::readAll).collect(Collectors.toSet());
    return answers.size() == 1 && !answers.contains(Optional.empty());
  }

  private Optional<List<Kv>> readAll(Node node) {
    if (!(ask(node, KvClient.everything()) instanceof Answer.Ranged all)) {
      return Optional.empty();
    }
    if (!all.kvs().stream().map(Kv::key).collect(Collectors.toSet()).containsAll(acknowledged)) {
      cluster.found(JUDGE, node.name() + " lacks writes that were acknowledged after the restore");
    }
    return Optional.of(all.kvs());
  }

  /// The request goes to the present process only, because a later one may not be ready.
  private @Nullable Answer ask(Node node, Request request) {
    List<@Nullable Answer> result = new ArrayList<>();
    scheduler.spawn(null, "client", () -> result.add(client.insist(request, node, 1)));
    scheduler.runUntil(() -> !result.isEmpty(), Long.MAX_VALUE);
    return result.getFirst();
  }

  private void pass(long nanos) {
    scheduler.runUntil(() -> cluster.finding() != null, scheduler.now() + nanos);
  }

  /// Starts the machines that are down.
  private void await(String failure, BooleanSupplier condition) {
    long deadline = scheduler.now() + HEALTH_NANOS;
    while (cluster.finding() == null && !condition.getAsBoolean()) {
      cluster.nodes().forEach(Node::start);
      pass(SECOND / 4);
      if (scheduler.now() > deadline) {
        cluster.found(JUDGE, failure + ":" + health.describe());
      }
    }
  }
}
