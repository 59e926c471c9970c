package dev.kvorum.node.log;

import dev.kvorum.member.request.MemoryPlan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Writes log lines to one output asynchronously.
///
/// Logging never blocks. A separate thread writes, and waits for a full pipe or disk. A failed write is retried from
/// the first missing byte until it succeeds. Meanwhile the oldest few megabytes of lines are kept, because they show
/// how the problem began. The number of dropped lines is reported when the output works again.
public final class LineWriter {
  private static final long PENDING_BYTES_MAX = MemoryPlan.logLineBytesMax(Runtime.getRuntime().maxMemory());
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final WritableByteChannel output;
  private final LongFunction<byte[]> lossLine;
  private final Thread thread;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition added = lock.newCondition();
  private final Condition ended = lock.newCondition();
  private final ArrayDeque<byte[]> pending = new ArrayDeque<>();
  private long pendingBytes;
  private long lost;
  private boolean ending;

  /// @param lossLine the line that says how many are missing in its place
  public LineWriter(WritableByteChannel output, LongFunction<byte[]> lossLine) {
    this.output = output;
    this.lossLine = lossLine;
    this.thread = new Thread(this::run, "log-writer");
    thread.setDaemon(true);
    thread.start();
  }

  /// @return false when there is no room for it, or no more to come
  public boolean add(byte[] line) {
    lock.lock();
    try {
      if (ending) {
        return false;
      }
      boolean fits = lost == 0 && pendingBytes + line.length <= PENDING_BYTES_MAX;
      if (!fits) {
        lost++; // and all behind it, so that there is one gap
      } else {
        pending.add(line);
        pendingBytes += line.length;
      }
      added.signal();
      return fits;
    } finally {
      lock.unlock();
    }
  }

  /// Writes what is pending, unless that fails or takes longer than `timeoutMillis`. Lines added later are lost.
  public void end(long timeoutMillis) {
    lock.lock();
    try {
      ending = true;
      added.signal();
      ended.signal();
    } finally {
      lock.unlock();
    }
    try {
      thread.join(timeoutMillis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void run() {
    try (output) {
      for (byte[] line = next(); line != null; line = next()) {
        if (!write(ByteBuffer.wrap(line))) {
          return;
        }
      }
    } catch (IOException closing) {
      // there is no output left for this error
    }
  }

  /// @return null when all is written and nothing more comes
  private byte @Nullable [] next() {
    lock.lock();
    try {
      while (pending.isEmpty() && lost == 0 && !ending) {
        added.awaitUninterruptibly();
      }
      byte[] line = pending.poll();
      if (line != null) {
        pendingBytes -= line.length;
      } else if (lost > 0) {
        line = lossLine.apply(lost);
        lost = 0;
      }
      return line;
    } finally {
      lock.unlock();
    }
  }

  /// @return false when it failed and the process is ending
  private boolean write(ByteBuffer line) {
    while (line.hasRemaining()) {
      boolean progress;
      try {
        progress = output.write(line) > 0; // none: a pipe that is full, and was made not to wait
      } catch (IOException e) {
        progress = false;
      }
      if (!progress && !pause()) {
        return false;
      }
    }
    return true;
  }

  private boolean pause() {
    lock.lock();
    try {
      long left = RETRY_NANOS;
      while (!ending && left > 0) {
        left = ended.awaitNanos(left);
      }
      return !ending;
    } catch (InterruptedException e) {
      return false;
    } finally {
      lock.unlock();
    }
  }
}
