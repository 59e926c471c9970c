package dev.kvorum.server;

import dev.kvorum.inspect.diagnosis.SecurityFiles;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Looks at a member's reloaded files on a worker. If the workers or the disk are slow, it gives the last result.
final class SecurityFileCheck implements SecurityFiles {
  private static final long WAIT_MILLIS = 200;

  private final Supplier<State> files;
  private final Executor workers;
  private final ScheduledExecutorService timer;
  private final Queue<Consumer<State>> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isReading = new AtomicBoolean();
  private volatile State last;

  /// @param files may read files
  SecurityFileCheck(Supplier<State> files, Executor workers, ScheduledExecutorService timer) {
    this.files = files;
    this.workers = workers;
    this.timer = timer;
    this.last = files.get();
  }

  @Override
  public void read(Consumer<State> then) {
    waiting.add(then);
    try {
      timer.schedule(this::answer, WAIT_MILLIS, TimeUnit.MILLISECONDS);
      if (isReading.compareAndSet(false, true)) {
        workers.execute(this::reread);
      }
    } catch (RejectedExecutionException busy) {
      isReading.set(false);
      answer();
    }
  }

  private void reread() {
    try {
      last = files.get();
    } finally {
      isReading.set(false);
      answer();
    }
  }

  private void answer() {
    for (var then = waiting.poll(); then != null; then = waiting.poll()) {
      then.accept(last);
    }
  }
}
