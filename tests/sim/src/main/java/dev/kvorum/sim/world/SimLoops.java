package dev.kvorum.sim.world;

import dev.kvorum.env.Loop;
import dev.kvorum.env.Loops;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// The loops of one process. Its workers take tasks in an order of the seed's, and sometimes none.
public final class SimLoops implements Loops {
  private static final int WORKERS = 3;

  private final SimHost host;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private LongUnaryOperator durations = LongUnaryOperator.identity();
  private Consumer<RuntimeException> onFailure = failure -> {};
  private int rejectPerMille;
  private int borrowPercent;
  private @Nullable SimLoop network;
  private int working;
  private long taskNanos;

  SimLoops(SimHost host) {
    this.host = host;
  }

  /// How long a duration of this process's clock is for the world: its clock may drift.
  public void durations(LongUnaryOperator simulated) {
    durations = simulated;
  }

  /// How often, of a thousand, the workers have too much to do.
  public void rejectPerMille(int perMille) {
    rejectPerMille = perMille;
  }

  /// Each task of the workers takes this much longer.
  public void slowTasks(long nanos) {
    taskNanos = nanos;
  }

  /// How many of a hundred short tasks for an idle loop are left to a borrower.
  public void borrowPercent(int percent) {
    borrowPercent = percent;
    if (percent > 0 && network == null) {
      network = new SimLoop(host, "network", 0, () -> {}, failure -> onFailure.accept(new RuntimeException(failure)));
    }
  }

  /// The loop whose strand will run a short task that is queued now; null if the task's own loop is to be woken.
  /// Clients and messages reach a process through its network thread.
  @Nullable SimLoop borrower() {
    if (borrowPercent == 0 || host.random().nextInt(100) >= borrowPercent) {
      return null;
    }
    SimLoop running = host.runningLoop();
    return running == null ? network : running;
  }

  /// Sets the handler for the failures of workers' tasks.
  public void onFailure(Consumer<RuntimeException> witness) {
    onFailure = witness;
  }

  long simulated(long nanos) {
    return durations.applyAsLong(nanos);
  }

  @Override
  public Loop loop(String name, int inboxMax, Runnable afterBatch, Consumer<Throwable> onFailure) {
    SimLoop loop = new SimLoop(host, name, inboxMax, afterBatch, onFailure);
    host.add(loop);
    return loop;
  }

  @Override
  public Executor workers() {
    return task -> {
      if (rejectPerMille > 0 && host.random().nextInt(1_000) < rejectPerMille) {
        throw new RejectedExecutionException("the workers have too much to do");
      }
      waiting.add(task);
      if (working < WORKERS) {
        working++;
        host.scheduler().spawn(host, host.name() + "/worker", this::work);
      }
    };
  }

  @Override
  public int parallelism() {
    return 1;
  }

  private void work() {
    while (!waiting.isEmpty()) {
      Runnable task = host.random().nextInt(4) == 0 ? waiting.removeLast() : waiting.removeFirst();
      host.scheduler().spend(1_000);
      if (taskNanos > 0) {
        host.scheduler().sleep(taskNanos);
      }
      try {
        task.run();
      } catch (RuntimeException failure) {
        host.scheduler().trace().event(host.scheduler().now(), host.name(), "a worker's task fails: " + failure);
        onFailure.accept(failure);
      }
    }
    working--;
  }
}
