package dev.kvorum.sim.cluster;

import dev.kvorum.member.Member;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.sim.Excuse;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.world.Scheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/// What a run adds for a self-healing cluster: the founding, growth, [DataFaults], the judge *healthy again*, and a
/// [MajorityLoss] or a [WrongLeader] at the end. Some runs have [MemberChanges] or read replicas. The methods advance
/// the simulated time.
public final class SelfHealing {
  private static final long SECOND = 1_000_000_000L;
  private static final long HEALTH_NANOS = 180 * SECOND;

  /// The default settings compare the members once a minute, and wait longer between two replacements.
  private static final long HEALTH_WITH_DEFAULTS_NANOS = 600 * SECOND;

  /// A member repeats its report after one or two minutes.
  private static final long TIE_REPORT_NANOS = 150 * SECOND;

  private static final int REPLICAS_ONE_IN = 3;
  private static final long REPLICA_JOIN_NANOS = 10 * SECOND;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final HealingPlan plan;
  private final FoundingFaults founding;
  private final DataFaults faults;
  private final MemberChanges changes;
  private final Map<Node, HealingEvent> lastSteps = new HashMap<>();
  private long lastTieNanos;

  public SelfHealing(Cluster cluster, Trouble trouble, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.plan = cluster.scenario().healing();
    this.founding = new FoundingFaults(cluster, trouble, random.split());
    this.changes = new MemberChanges(cluster, random.split());
    this.faults = new DataFaults(cluster, trouble, random.split());
    cluster.onHealingStep(lastSteps::put);
    cluster.onHealingStep((node, event) -> lastTieNanos = isTie(event) ? scheduler.now() : lastTieNanos);
  }

  static boolean isTie(HealingEvent event) {
    return event.step() == HealingStep.HASH_MISMATCH && event.next().contains("decide which");
  }

  /// Starts the machines, and returns when the first member is ready.
  public void begin() {
    cluster.count("run: self-healing");
    if (plan.hasDefaults()) {
      cluster.count("run: self-healing with the default settings");
    }
    if (plan.crashesAtSteps()) {
      cluster.onHealingStep(this::crashSoon);
    }
    int replicas = random.nextInt(REPLICAS_ONE_IN) == 0 ? 1 + random.nextInt(2) : 0;
    cluster.allowLearners(replicas + 1);
    founding.play();
    await("no cluster is founded", this::superviseUntilReady);
    addReadReplicas(replicas);
    cluster.network().weather(cluster.scenario().weather());
    scheduleGrowth();
    faults.scheduleNext();
    if (plan.hasOperator()) {
      changes.begin();
    }
  }

  /// Starts the machines that are down, unless a member is ready.
  private boolean superviseUntilReady() {
    boolean isReady = cluster.nodes().stream().anyMatch(Node::isReady);
    if (!isReady) {
      cluster.nodes().forEach(node -> node.startAfter(SECOND));
    }
    return isReady;
  }

  private void crashSoon(Node node, HealingEvent event) {
    if (cluster.isHealing() || event.step() == HealingStep.WAITING || random.nextInt(3) > 0) {
      return;
    }
    Runnable crash =
        () -> {
          cluster.count("fault: crash after " + event.step().label());
          node.startAfter(1_000_000L << random.nextInt(12));
          if (random.nextBoolean()) {
            node.disk().losePower();
          }
          node.kill();
        };
    node.await(new Strike(Strike.Place.ANYTHING, random.nextInt(2 << random.nextInt(6)), crash));
  }

  /// A replica joins only while all members answer, so half of them get some time before the faults begin.
  private void addReadReplicas(int count) {
    for (int i = 0; i < count; i++) {
      cluster.countOnce("run: read replicas");
      Node replica = cluster.addReadReplica(count + 1);
      if (random.nextBoolean()) {
        replica.startAfter(random.nextLong(cluster.scenario().actOneNanos() / 2));
      } else {
        replica.start();
        scheduler.runUntil(replica::isReady, scheduler.now() + REPLICA_JOIN_NANOS);
      }
    }
  }

  private void scheduleGrowth() {
    int missing = plan.finalMembers() - (int) cluster.nodes().stream().filter(node -> !node.isReadReplica()).count();
    if (missing > 0) {
      scheduler.after(random.nextLong(cluster.scenario().actOneNanos() / 3), () -> grow(Math.min(2, missing)));
    }
  }

  private void grow(int count) {
    addMachines(cluster, count).forEach(Node::start);
    cluster.count("run: growth to " + cluster.voterMachines().size());
    scheduleGrowth();
  }

  /// Old members keep their list, unless the listed members can all be wiped at once (ADR 17, consequences).
  static List<Node> addMachines(Cluster cluster, int count) {
    List<Node> old = cluster.members();
    List<Node> added = cluster.addMachines(count);
    if (cluster.voterMachines().size() - count < 3) {
      old.forEach(node -> node.configure(options -> options.withInitial(cluster.listedVoters())));
    }
    return added;
  }

  /// After the faults have ended.
  public void awaitHealth() {
    await("the cluster does not heal", this::isHealthy);
    if (cluster.finding() == null) {
      // Without other faults, no crash or election can make up for a missing step.
      faults.injectSomewhere();
      faults.injectSomewhere();
      scheduler.runUntil(() -> false, scheduler.now() + DataFaults.DUPLICATE_NANOS);
      await("the cluster does not heal from the last faults", this::isHealthy);
    }
    // some damage is found only by a start
    cluster.nodes().stream().filter(node -> cluster.ledger().isDamaged(node.id())).forEach(Node::kill);
    await("the cluster does not heal after a restart", this::isHealthy);
  }

  /// Copies of a leader's database are no witnesses. So the faults can leave the right value with no majority of
  /// witnesses. The members must then ask for an operator, and one of them must still have the right value.
  ///
  /// @return whether that is the case, and the operator has repaired the others
  private boolean settleTie() {
    List<Node> members = cluster.members();
    List<Node> wrong = members.stream().filter(node -> new Volume(cluster, node).holdsChangedCanary()).toList();
    List<Long> voters = cluster.configurations().newest().voters();
    long rightWitnesses =
        members.stream()
            .filter(node -> voters.contains(node.id()) && !hasLostItsData(node))
            .filter(node -> !wrong.contains(node) && !new Volume(cluster, node).holdsUnconfirmedCopy())
            .count();
    boolean isReported = lastTieNanos != 0 && scheduler.now() - lastTieNanos < TIE_REPORT_NANOS;
    if (wrong.isEmpty() || wrong.size() == members.size() || rightWitnesses > voters.size() / 2 || !isReported) {
      return false;
    }
    cluster.excuse(Excuse.TIE);
    wrong.forEach(node -> new Volume(cluster, node).repairCanary());
    return true;
  }

  private boolean hasLostItsData(Node node) {
    Member member = node.member();
    return !cluster.ledger().isIntact(node.id()) && (member == null || member.damage().needsReplacement());
  }

  /// Whether each machine runs a ready voter or read replica with the right data, and there is no other member.
  boolean isHealthy() {
    return !changes.isBusy() && cluster.members().stream().allMatch(this::isHealthy);
  }

  private List<Long> idsOf(boolean replicas) {
    return cluster.members().stream().filter(node -> node.isReadReplica() == replicas).map(Node::id).sorted().toList();
  }

  private boolean isHealthy(Node node) {
    Member member = node.member();
    return member != null
        && node.isReady()
        && !member.damage().needsReplacement()
        && node.configuration().learners().stream().sorted().toList().equals(idsOf(true))
        && node.configuration().voters().stream().sorted().toList().equals(idsOf(false))
        && !new Volume(cluster, node).holdsChangedCanary();
  }

  /// After act two.
  public void end(KvClient client) {
    if (random.nextBoolean() && isHealthy()) {
      new MajorityLoss(cluster, random).play();
    } else if (isHealthy()) {
      new WrongLeader(cluster, random, client).play();
      await("the cluster does not heal from a wrong leader", this::isHealthy);
    }
    cluster.nodes().forEach(cluster.healingJudge()::checkSetAside);
  }

  private void await(String failure, BooleanSupplier condition) {
    long withinNanos = plan.hasDefaults() ? HEALTH_WITH_DEFAULTS_NANOS : HEALTH_NANOS;
    long deadline = scheduler.now() + withinNanos;
    while (cluster.finding() == null && !condition.getAsBoolean()) {
      if (scheduler.now() > deadline && settleTie()) {
        deadline = scheduler.now() + withinNanos;
      } else if (scheduler.now() > deadline) {
        cluster.found("healthy again", failure + " within " + withinNanos / SECOND + " s:" + describe());
      }
      // a check can read whole databases, so a long wait has fewer
      long pauseNanos = Math.max(SECOND / 4, (scheduler.now() - deadline + withinNanos) / 10);
      scheduler.runUntil(() -> cluster.finding() != null, scheduler.now() + Math.min(pauseNanos, 4 * SECOND));
    }
  }

  String describe() {
    return cluster.nodes().stream()
        .map(node -> "\n    %s %x %s, ready %b, %d voters, last step %s".formatted(
            node.name(), node.id(), node.phase(), node.isReady(), node.configuration().voters().size(),
            lastSteps.get(node)))
        .collect(Collectors.joining());
  }
}
