package dev.kvorum.proxy;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Takes the requests of a client's stream to another loop, which handles them one at a time.
///
/// It reads ahead of that loop. Otherwise each request would wait for two threads to wake up, which takes milliseconds
/// on a busy machine.
final class RequestQueue {
  private static final int BYTES_MAX = 32 * 1024;
  /// What a waiting request takes besides its data.
  private static final int REQUEST_BYTES = 64;

  private final Runnable readOne;
  private final Executor home;
  private final Consumer<byte[]> handler;
  private final AtomicLong waitingBytes = new AtomicLong();

  // owned by home
  private final Queue<byte[]> waiting = new ArrayDeque<>();
  private @Nullable Runnable atEnd;
  private boolean isWanted;

  /// Begins to read.
  ///
  /// @param readOne asks the client's stream for one more request
  /// @param handler gets one request on `home` for each [#read]
  RequestQueue(Runnable readOne, Executor home, Consumer<byte[]> handler) {
    this.readOne = readOne;
    this.home = home;
    this.handler = handler;
    readOne.run();
  }

  /// On the client's loop.
  void add(byte[] request) {
    boolean hasRoom = waitingBytes.addAndGet(sizeOf(request)) < BYTES_MAX;
    home.execute(
        () -> {
          waiting.add(request);
          deliver();
        });
    if (hasRoom) {
      readOne.run();
    }
  }

  /// Runs `then` on `home` after the last request. On the client's loop.
  void end(Runnable then) {
    home.execute(
        () -> {
          atEnd = then;
          deliver();
        });
  }

  /// Asks for the next request. On `home`.
  void read() {
    isWanted = true;
    home.execute(this::deliver);
  }

  private void deliver() {
    if (isWanted && !waiting.isEmpty()) {
      isWanted = false;
      byte[] request = waiting.remove();
      long before = waitingBytes.getAndAdd(-sizeOf(request));
      if (before >= BYTES_MAX && before - sizeOf(request) < BYTES_MAX) {
        readOne.run();
      }
      handler.accept(request);
    }
    Runnable end = atEnd;
    if (end != null && waiting.isEmpty()) {
      atEnd = null;
      end.run();
    }
  }

  private static long sizeOf(byte[] request) {
    return REQUEST_BYTES + (long) request.length;
  }
}
