package dev.kvorum.recipefaults.workload;

import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipes.PrefixCache;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// The use of one recipe by all processes of a run, and the judge of the recipe's guarantee. The judge has the name of
/// the recipe. So does the first segment of each key.
public abstract class Workload {
  public static final List<String> RECIPES =
      List.of(
          "cache", "ranges", "registration", "discovery", "catalog", "configuration", "mutex", "read-write-lock",
          "semaphore", "leader", "barrier", "counter", "queue");

  final String name;
  final RunContext run;
  final Random random;
  final StoreHistory history;
  private final Queue<Worker> workers = new ConcurrentLinkedQueue<>();
  private final AtomicInteger lastNumber = new AtomicInteger();

  Workload(String name, RunContext run) {
    this.name = name;
    this.run = run;
    this.random = run.random();
    this.history = run.operator().history();
  }

  /// @param recipe one of [#RECIPES]
  public static Workload of(String recipe, RunContext run) {
    return switch (recipe) {
      case "cache" -> new CacheWorkload(recipe, run, PrefixCache::open);
      case "ranges" -> new CacheWorkload(recipe, run, CacheWorkload::openInParts);
      case "catalog" -> new CatalogWorkload(recipe, run);
      case "registration" -> new RegistrationWorkload(recipe, run);
      case "discovery" -> new DiscoveryWorkload(recipe, run);
      case "configuration" -> new ConfigurationWorkload(recipe, run);
      case "mutex" -> LockWorkload.mutex(recipe, run);
      case "read-write-lock" -> LockWorkload.readWrite(recipe, run);
      case "semaphore" -> LockWorkload.semaphore(recipe, run);
      case "leader" -> new LeaderWorkload(recipe, run);
      case "barrier" -> new BarrierWorkload(recipe, run);
      case "counter" -> new CounterWorkload(recipe, run);
      case "queue" -> new QueueWorkload(recipe, run);
      default -> throw new IllegalArgumentException("there is no recipe named " + recipe);
    };
  }

  /// Starts the workers of a new process.
  public abstract void start(ClientProcess process);

  /// Compares what the workers have seen with the complete history of the store.
  public abstract void judge();

  /// Ends the workers' waits, at the start of the cleanup.
  public void interrupt() {
    workers.stream().filter(worker -> worker.process().isAlive()).forEach(Worker::interrupt);
  }

  /// Whether the recovery or the cleanup is incomplete.
  public boolean isPending() {
    return workers.stream().anyMatch(Worker::isPending) || !leftovers().isEmpty();
  }

  /// Reports why the workload [#isPending].
  public void failPending(String rule) {
    workers.forEach(worker -> check(!worker.isPending(), rule, worker::describePending));
    check(leftovers().isEmpty(), rule, () -> "these keys have no owner, but do not expire: " + leftovers());
  }

  private List<String> leftovers() {
    if (run.phase().get() != RunContext.Phase.CLEANUP) {
      return List.of();
    }
    return history.state(name).values().stream().filter(key -> key.lease() != 0).map(key -> key.key().text()).toList();
  }

  void repeat(ClientProcess process, String role, int idleMillisMax, Worker.Round round) {
    Worker worker = new Worker(this, process, role);
    workers.add(worker);
    process.scheduler().run(() -> worker.run(idleMillisMax, round));
  }

  boolean hasFaults() {
    return run.phase().get() == RunContext.Phase.FAULTS;
  }

  boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  int nextNumber() {
    return lastNumber.incrementAndGet();
  }

  void count(String what) {
    run.journal().count(name, what);
  }

  void check(boolean condition, String rule, Supplier<String> otherwise) {
    if (!condition) {
      run.journal().fail(name, rule, otherwise.get());
    }
  }
}
