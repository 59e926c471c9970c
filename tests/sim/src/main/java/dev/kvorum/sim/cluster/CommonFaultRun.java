package dev.kvorum.sim.cluster;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.client.Requests;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/// One [CommonFault] hits all members of a cluster of its own, while a client writes through each. No other leader
/// would do better, so the leader must stay, and slow disks must still serve. A leader that is killed meanwhile must be
/// replaced.
public final class CommonFaultRun {
  private static final String JUDGE = "progress under a common fault";
  private static final long SECOND = 1_000_000_000L;
  private static final long SLOW_NANOS = 20 * SECOND;
  private static final long RECOVERY_NANOS = 5 * SECOND;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final Plan plan;
  private final Memory memory = new Memory();
  private final List<KvClient> clients = new ArrayList<>();
  private boolean isWriting = true;
  private int sent;
  private int served;
  private int ended;

  /// @param nanos see [CommonFault#hit]
  /// @param killsLeader only under slow syncs
  public record Plan(CommonFault fault, long nanos, boolean killsLeader) {
    public static Plan draw(SplittableRandom random) {
      int drawn = random.nextInt(2 * CommonFault.values().length);
      if (drawn == 0 || drawn >= CommonFault.values().length) {
        return new Plan(CommonFault.SLOW_SYNCS, random.nextLong(SECOND / 4, 3 * SECOND / 2), random.nextBoolean());
      }
      return new Plan(CommonFault.values()[drawn], random.nextLong(SECOND / 2, 10 * SECOND), false);
    }
  }

  /// @param cluster of a scenario without faults
  public CommonFaultRun(Cluster cluster, Plan plan, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.plan = plan;
    Requests requests = new Requests(random.split(), 1, 1);
    for (int i = 0; i < cluster.nodes().size(); i++) {
      clients.add(new KvClient(cluster, random.split(), memory, requests, i));
    }
  }

  /// Plays the run, and ends the cluster.
  public void play() {
    cluster.count("run: common fault");
    cluster.prioritize(node -> 0);
    cluster.useAnonymousClients();
    cluster.heal(cluster.nodes());
    await("the members are ready", 30 * SECOND, () -> cluster.nodes().stream().allMatch(Node::isReady));
    pass(SECOND);
    cluster.nodes().forEach(node -> plan.fault().hit(node, plan.nanos()));
    if (plan.killsLeader() && cluster.nodes().size() > 2) {
      replaceLeader();
    }
    long term = term();
    List<Node> running = cluster.nodes().stream().filter(Node::isReady).toList();
    running.forEach(node -> scheduler.spawn(null, "writer", () -> write(node)));
    if (plan.fault() == CommonFault.SLOW_SYNCS) {
      pass(SLOW_NANOS);
      require(term() == term, "the term rose by " + (term() - term));
      require(4 * served >= 3 * sent && served > 0, served + " of " + sent + " puts were served");
    } else {
      pass(3 * plan.nanos() / 2);
      int before = served;
      await("a put is served after the fault", RECOVERY_NANOS, () -> served > before);
      // the members that recover first may take over
      require(term() <= term + 1, "the term rose by " + (term() - term));
    }
    isWriting = false;
    await("the writers end", 10 * SECOND, () -> ended == running.size());
    cluster.end();
  }

  /// An election takes the candidate's sync and then a voter's. The limit leaves time for a second try.
  private void replaceLeader() {
    Node killed = Objects.requireNonNull(cluster.leader());
    List<Long> others = cluster.nodes().stream().filter(node -> node != killed).map(Node::address).toList();
    killed.kill();
    // its next process has a fast disk, and must stay away
    scheduler.after(SECOND / 200, () -> cluster.network().partition(List.of(killed.address()), others));
    await("a leader is elected", 2 * SECOND + 6 * plan.nanos(), () -> cluster.leader() != null);
  }

  private void write(Node node) {
    KvClient client = clients.get(cluster.nodes().indexOf(node));
    for (int i = 0; isWriting; i++) {
      Request put = Request.Put.of(Bytes.utf8("k"), Bytes.utf8(node.name() + " " + i));
      if (client.insist(put, node, 1) != null) { // one try
        served++;
      }
      sent++;
      scheduler.sleep(SECOND / 2);
    }
    ended++;
  }

  private long term() {
    return cluster.nodes().stream().map(Node::member).filter(Objects::nonNull).mapToLong(Member::raftTerm).max()
        .orElseThrow();
  }

  private void pass(long nanos) {
    scheduler.runUntil(() -> cluster.finding() != null, scheduler.now() + nanos);
  }

  private void await(String what, long nanos, BooleanSupplier condition) {
    boolean holds = scheduler.runUntil(condition, scheduler.now() + nanos);
    require(holds, what + ": not within " + nanos / 1_000_000 + " ms");
  }

  private void require(boolean holds, String otherwise) {
    if (!holds && cluster.finding() == null) {
      cluster.found(JUDGE, plan + ": " + otherwise);
    }
  }
}
