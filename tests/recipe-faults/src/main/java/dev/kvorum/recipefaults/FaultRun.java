package dev.kvorum.recipefaults;

import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipefaults.process.Journal;
import dev.kvorum.recipefaults.workload.Operator;
import dev.kvorum.recipefaults.workload.RunContext;
import dev.kvorum.recipefaults.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/// One seed on one cluster: faults, recovery, cleanup, and then the judges. docs/SIMULATION.md describes it.
public final class FaultRun {
  /// The size of a run.
  ///
  /// @param times how often each kind of fault takes place
  /// @param interval the mean time between two faults
  /// @param ttl of all leases
  public record Plan(List<String> recipes, int times, Duration interval, Duration ttl) {}

  /// For each phase after the faults, on the cluster's clock.
  private static final Duration PHASE_MAX = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(100);

  private static final Logger LOG = Logger.getLogger("dev.kvorum");

  private final TestCluster cluster;
  private final Random random;
  private final Journal journal;
  private final ClientProcess operatorProcess;
  private final RunContext context;
  private final List<Workload> workloads;
  private final List<ClientProcess> processes = new ArrayList<>();
  private volatile RunContext.Phase phase = RunContext.Phase.FAULTS;

  private FaultRun(TestCluster cluster, Plan plan, Random random) {
    this.cluster = cluster;
    this.random = random;
    this.journal = new Journal(cluster.clock());
    this.operatorProcess = newProcess("operator", Duration.ofSeconds(5));
    Operator operator = new Operator(operatorProcess, journal);
    this.context = new RunContext(journal, operator, random, plan.ttl, cluster.hasManualClock(), () -> phase);
    this.workloads = plan.recipes.stream().map(recipe -> Workload.of(recipe, context)).toList();
  }

  /// Runs a seed on embedded members with a manual clock. The log stays off.
  static Journal embedded(long seed, List<String> recipes) {
    LOG.setLevel(Level.OFF);
    SplittableRandom random = new SplittableRandom(~seed);
    Duration ttl = Duration.ofSeconds(random.nextInt(2, 6));
    try (EmbeddedCluster cluster = new EmbeddedCluster()) {
      return run(cluster, seed, new Plan(recipes, 2, Duration.ofMillis(random.nextInt(500, 1_500)), ttl));
    }
  }

  /// Turns the log of `dev.kvorum` off during the run, because a paused process could hold the lock of a log handler.
  public static Journal run(TestCluster cluster, long seed, Plan plan) {
    Level level = LOG.getLevel();
    LOG.setLevel(Level.OFF);
    try {
      SplittableRandom seeds = new SplittableRandom(seed);
      FaultRun run = new FaultRun(cluster, plan, new Random(seeds.nextLong()));
      run.injectFaults(plan, new Random(seeds.nextLong()));
      run.finish();
      return run.journal;
    } finally {
      LOG.setLevel(level);
    }
  }

  private ClientProcess newProcess(String name, Duration timeout) {
    return new ClientProcess(name, cluster.connect(random), timeout, cluster.clock(), random, journal);
  }

  private ClientProcess startWorkers() {
    Duration timeout = Duration.ofSeconds(random.nextInt(4) == 0 ? 15 : random.nextInt(2, 5));
    ClientProcess process = newProcess("p" + (processes.size() + 1), timeout);
    journal.log("faults", process + " starts with a timeout of " + timeout + " and a TTL of " + context.ttl());
    processes.add(process);
    workloads.forEach(workload -> workload.start(process));
    return process;
  }

  private void injectFaults(Plan plan, Random faultRandom) {
    FaultSchedule faults = new FaultSchedule(cluster, context, faultRandom, this::startWorkers);
    faults.run(plan.times, plan.interval);
    enter(RunContext.Phase.RECOVERY);
    faults.heal();
    processes.forEach(process -> process.link().heal());
  }

  private void finish() {
    awaitHistory();
    awaitWorkloads("progress");
    enter(RunContext.Phase.CLEANUP);
    workloads.forEach(Workload::interrupt);
    if (journal.findings().isEmpty()) {
      awaitWorkloads("cleanup");
      awaitOperator("cleanup", "a lease is renewed after its recipe has ended", context.operator()::awaitNoLeases);
    }
    processes.forEach(process -> process.scheduler().suspend());
    if (awaitHistory()) {
      workloads.forEach(Workload::judge);
    }
    closeClients();
  }

  private void enter(RunContext.Phase next) {
    phase = next;
    journal.log("faults", "the phase " + next + " begins");
  }

  private void awaitWorkloads(String rule) {
    if (!await(() -> workloads.stream().noneMatch(Workload::isPending))) {
      workloads.forEach(workload -> workload.failPending(rule));
    }
  }

  private boolean awaitHistory() {
    return awaitOperator("history", "a watch does not reach the store's revision", context.operator()::awaitHistory);
  }

  private boolean awaitOperator(String rule, String otherwise, Runnable wait) {
    boolean isDone = await(CompletableFuture.runAsync(wait, operatorProcess.scheduler()::run)::isDone);
    if (!isDone) {
      journal.fail("client", rule, otherwise);
    }
    return isDone;
  }

  /// Closing a client must end all threads that its recipes have started or blocked.
  private void closeClients() {
    processes.add(operatorProcess);
    processes.forEach(ClientProcess::close);
    if (!await(() -> threads().isEmpty())) {
      for (Thread thread : threads()) {
        String stack = Journal.frames(thread.getStackTrace());
        journal.fail("client", "close", thread.getName() + " has a thread left" + stack);
      }
    }
  }

  private List<Thread> threads() {
    return processes.stream().flatMap(process -> process.scheduler().threads().stream()).toList();
  }

  private boolean await(BooleanSupplier condition) {
    for (long polls = PHASE_MAX.dividedBy(POLL); polls > 0; polls--) {
      cluster.advance(POLL);
      if (condition.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }
}
