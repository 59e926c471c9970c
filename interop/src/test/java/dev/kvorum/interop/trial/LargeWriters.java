package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.StalledClients;
import dev.kvorum.testing.Await;
import io.grpc.ManagedChannel;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Clients that put large values under the prefix that the [StalledClients] read, each on its own connection. A member
/// may refuse their puts.
final class LargeWriters implements AutoCloseable {
  static final int KEYS = 24;

  /// Limits the disk space of a trial.
  private static final long TOTAL_BYTES_MAX = 300_000_000;

  private static final int CLIENT = 200;
  private static final long TIMEOUT_MILLIS = 10_000;
  private static final long REFUSED_PAUSE_NANOS = 200_000_000;

  private final ExecutorService threads = Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
  private final AtomicInteger nextKey = new AtomicInteger();
  private final AtomicLong writtenBytes = new AtomicLong();

  /// @param pauseNanos of each writer after an acknowledged put
  LargeWriters(Node node, History history, int writers, int valueBytes, long pauseNanos) {
    for (int i = 0; i < writers; i++) {
      threads.execute(() -> write(node.clientPort().connect(), history, valueBytes, pauseNanos));
    }
  }

  static PutRequest put(History history, int key, int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(StalledClients.PREFIX + key))
        .setValue(Padding.add(history.freshValue(CLIENT), valueBytes))
        .build();
  }

  private void write(ManagedChannel channel, History history, int valueBytes, long pauseNanos) {
    // the keys of the first fill keep their size, so that the stalled ranges stay large
    int key = KEYS + nextKey.getAndIncrement() % KEYS;
    while (!Thread.currentThread().isInterrupted() && writtenBytes.get() < TOTAL_BYTES_MAX) {
      boolean isWritten = history.put(CLIENT, channel, put(history, key, valueBytes), TIMEOUT_MILLIS) != null;
      writtenBytes.addAndGet(isWritten ? valueBytes : 0);
      Await.pause(isWritten ? pauseNanos : REFUSED_PAUSE_NANOS);
    }
    channel.shutdownNow();
  }

  /// The acknowledged values.
  long writtenBytes() {
    return writtenBytes.get();
  }

  /// Cancels the puts in progress, and waits until the history has them.
  @Override
  public void close() {
    threads.shutdownNow();
    threads.close();
  }
}
