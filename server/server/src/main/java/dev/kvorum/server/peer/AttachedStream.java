package dev.kvorum.server.peer;

import dev.kvorum.member.metrics.Counter;
import dev.kvorum.server.http.DirectOutput;
import dev.kvorum.server.http.HttpStream;
import dev.kvorum.server.net.EventLoops;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// An outgoing stream that a peer has opened, with its queue of messages.
///
/// Messages come from the raft loop. The raft loop writes a few small messages itself if the connection has a
/// [DirectOutput]. The connection's loop writes all others, and sends together what gathers during one of its turns.
final class AttachedStream {
  private static final int MESSAGES_MAX = 4096;

  /// The bytes that are encoded between two checks of the connection's writability.
  private static final int BATCH_BYTES = 64 << 10;

  /// The most that the raft loop writes itself.
  private static final int DIRECT_BYTES_MAX = 16 << 10;

  private final HttpStream stream;
  private final @Nullable DirectOutput direct;
  /// Guards `encoder`, the pieces and all writes. The raft loop never waits for it.
  private final ReentrantLock writing = new ReentrantLock();
  private final Executor home;
  private final StreamEncoder encoder;
  private final Pieces pieces;
  private final Pieces directPieces = Pieces.reusing();
  private final Counter sentBytes;
  private final Runnable onLoss;
  private final Backlog waiting;
  private final AtomicBoolean woken = new AtomicBoolean();
  private volatile boolean closed;

  /// Made on the connection's loop.
  ///
  /// @param home the connection's loop
  /// @param waitingBytesMax of the messages that the connection has not taken yet
  /// @param sentBytes to count in
  /// @param onLoss called on that loop when messages may have been lost with the stream
  AttachedStream(
      StreamEncoder encoder, HttpStream stream, Executor home, long waitingBytesMax, Counter sentBytes,
      Runnable onLoss) {
    this.waiting = new Backlog(MESSAGES_MAX, waitingBytesMax);
    this.encoder = encoder;
    this.stream = stream;
    this.direct = stream.direct();
    this.home = home;
    this.pieces = new Pieces(EventLoops.allocatorOf(home));
    this.sentBytes = sentBytes;
    this.onLoss = onLoss;
  }

  /// Queues a message until [#flush]. On the raft loop. @return false when there is no room
  boolean offer(Outgoing message) {
    boolean taken = waiting.add(message);
    if (closed) {
      flush(); // the link flushes only its present streams, and the message must not stay in memory
    }
    return taken;
  }

  /// Sends what is queued. On the raft loop.
  void flush() {
    if (!waiting.isEmpty() && !sendDirectly() && woken.compareAndSet(false, true)) {
      onLoop(this::send);
    }
  }

  private boolean sendDirectly() {
    if (direct == null || waiting.bytes() > DIRECT_BYTES_MAX || !writing.tryLock()) {
      return false;
    }
    try {
      if (closed || !direct.isReady()) {
        return false;
      }
      encodeSome(directPieces);
      ByteBuf bytes = directPieces.take();
      if (bytes.isReadable()) { // else the connection's loop was quicker, and there is no buffer to release
        sentBytes.add(bytes.readableBytes());
        direct.write(bytes);
      }
    } catch (RejectedExecutionException stopped) {
      waiting.clear();
    } finally {
      writing.unlock();
    }
    return true;
  }

  private void onLoop(Runnable task) {
    try {
      home.execute(() -> locked(task));
    } catch (RejectedExecutionException stopped) {
      waiting.clear();
    }
  }

  private void locked(Runnable task) {
    writing.lock();
    try {
      task.run();
    } finally {
      writing.unlock();
    }
  }

  private void send() {
    woken.set(false); // the next enqueued message wakes this loop again
    if (closed) {
      end();
      return;
    }
    while (!waiting.isEmpty() && stream.isWritable()) {
      encodeSome(pieces);
      sentBytes.add(pieces.writeTo(stream));
    }
    if (waiting.isEmpty()) {
      stream.flush();
    } else {
      stream.whenWritable(() -> locked(this::send));
    }
  }

  private void encodeSome(Pieces out) {
    long bytes = 0;
    while (bytes < BATCH_BYTES) {
      Outgoing next = waiting.poll();
      if (next == null) {
        return;
      }
      encoder.encode(next, out);
      bytes += next.sizeBytes();
    }
  }

  /// Sends a link heartbeat, unless the connection is congested. Any thread.
  void beat() {
    onLoop(
        () -> {
          if (!closed && stream.isWritable()) {
            encoder.encodeHeartbeat(pieces);
            sentBytes.add(pieces.writeTo(stream));
            stream.flush();
          }
        });
  }

  /// Ends the stream, and with it what still waits. Any thread.
  void close() {
    onLoop(
        () -> {
          if (!closed) {
            stream.end();
            end();
          }
        });
  }

  /// The connection is gone, or will be. On its loop.
  void end() {
    closed = true;
    waiting.clear();
    onLoss.run(); // messages that were written may be lost
  }
}
