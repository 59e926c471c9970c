package dev.kvorum.rig;

import java.io.UncheckedIOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The most that the processes of a server have had resident besides mapped files. Linux keeps only the peak of both
/// together, which says little of a server that maps its database. So this polls until it is closed.
final class AnonymousPeak implements AutoCloseable {
  private static final long EVERY_MILLIS = 20;

  private final Supplier<@Nullable Process> current;
  private final AtomicLong highest = new AtomicLong();
  private final ScheduledExecutorService clock =
      Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

  AnonymousPeak(Supplier<@Nullable Process> current) {
    this.current = current;
    var _ = clock.scheduleWithFixedDelay(this::bytes, 0, EVERY_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// Up to now.
  long bytes() {
    Process process = current.get();
    try {
      long now = process != null && process.isAlive() ? ProcStat.anonymousBytes(process.pid()) : 0;
      return highest.accumulateAndGet(now, Math::max);
    } catch (UncheckedIOException _) {
      return highest.get(); // the process is ending, and the polls must go on for the next one
    }
  }

  @Override
  public void close() {
    clock.close();
  }
}
