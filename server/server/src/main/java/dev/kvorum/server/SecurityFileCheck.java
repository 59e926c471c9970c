package dev.kvorum.server;

import dev.kvorum.api.doctor.FailedReload;
import dev.kvorum.inspect.diagnosis.SecurityFiles;
import dev.kvorum.server.metrics.Reloadable;
import dev.kvorum.server.tls.MemberTls;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Looks at a member's reloaded files on a worker. If the workers or the disk are slow, it gives the last result.
final class SecurityFileCheck implements SecurityFiles {
  private static final long WAIT_MILLIS = 200;

  private final MemberTls tls;
  private final List<Reloadable> reloadables;
  private final Executor workers;
  private final ScheduledExecutorService timer;
  private final Queue<Consumer<State>> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isReading = new AtomicBoolean();
  private volatile State last;

  SecurityFileCheck(MemberTls tls, List<Reloadable> reloadables, Executor workers, ScheduledExecutorService timer) {
    this.tls = tls;
    this.reloadables = reloadables;
    this.workers = workers;
    this.timer = timer;
    this.last = look();
  }

  private State look() {
    List<FailedReload> failed =
        reloadables.stream()
            .map(each -> new FailedReload(each.setting(), each.error().get()))
            .filter(reload -> !reload.error().isEmpty())
            .toList();
    return new State(tls.certificates(), failed);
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
      last = look();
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
