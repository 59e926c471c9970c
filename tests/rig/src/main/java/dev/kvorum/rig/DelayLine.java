package dev.kvorum.rig;

import dev.kvorum.testing.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Writes bytes to a stream in order, each after its delay. Many writes are in flight at once, as on a long cable.
final class DelayLine implements AutoCloseable {
  /// The limit of bytes in flight, like TCP's window. It allows 200 MB/s at a round trip of 40 ms.
  private static final int WINDOW_BYTES = 4 << 20;

  private final OutputStream out;
  private final Semaphore window = new Semaphore(WINDOW_BYTES);
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("relay").factory());
  private volatile @Nullable IOException failure;

  DelayLine(OutputStream out) {
    this.out = out;
  }

  /// @throws IOException if this write or an earlier write has failed
  void write(byte[] buffer, int count, long delayNanos) throws IOException {
    if (delayNanos == 0 && window.availablePermits() == WINDOW_BYTES) {
      out.write(buffer, 0, count);
      return;
    }
    if (failure != null) {
      throw new IOException(failure);
    }
    window.acquireUninterruptibly(count);
    byte[] bytes = Arrays.copyOf(buffer, count);
    long dueNanos = System.nanoTime() + delayNanos;
    writer.execute(() -> deliver(bytes, dueNanos));
  }

  private void deliver(byte[] bytes, long dueNanos) {
    Await.pause(dueNanos - System.nanoTime());
    try {
      out.write(bytes, 0, bytes.length);
    } catch (IOException e) {
      failure = e;
    } finally {
      window.release(bytes.length);
    }
  }

  /// Waits for the bytes in flight. The stream stays open.
  @Override
  public void close() {
    writer.close();
  }
}
