package dev.kvorum.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// The most that a process has had resident besides mapped files. Linux keeps the peak of both together only, which
/// says little of a server that maps its database: so this looks again and again, until it is closed.
public final class AnonymousPeak implements AutoCloseable {
  private static final long EVERY_MILLIS = 20;

  private final long pid;
  private final AtomicLong highest = new AtomicLong();
  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

  public AnonymousPeak(long pid) {
    this.pid = pid;
    var _ = clock.scheduleWithFixedDelay(this::bytes, 0, EVERY_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// Up to now.
  public long bytes() {
    try {
      return highest.accumulateAndGet(ProcStat.anonymousBytes(pid), Math::max);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    clock.close();
  }
}
