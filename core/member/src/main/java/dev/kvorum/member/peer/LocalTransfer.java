package dev.kvorum.member.peer;

import dev.kvorum.raft.Message;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies a snapshot's database to another member in this process.
final class LocalTransfer implements SnapshotTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(LocalTransfer.class);
  private static final int CHUNK_BYTES = 64 << 10;

  private final PeerService sender;
  private final Message.InstallSnapshot message;
  private final BackendSnapshot database;
  private final Supplier<@Nullable PeerService> receiver;
  private final AtomicLong sentBytes = new AtomicLong();
  private volatile boolean isCancelled;

  /// @param receiver returns null while the receiver cannot be reached
  LocalTransfer(
      PeerService sender, Message.InstallSnapshot message, BackendSnapshot database,
      Supplier<@Nullable PeerService> receiver) {
    this.sender = sender;
    this.message = message;
    this.database = database;
    this.receiver = receiver;
  }

  void start(Executor workers) {
    try {
      workers.execute(() -> send(receiver.get()));
    } catch (RejectedExecutionException busy) {
      send(null);
    }
  }

  private void send(@Nullable PeerService target) {
    boolean isSent = false;
    try (database) {
      isSent = target != null && copy(target);
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("failed to send database snapshot");
    }
    if (!isCancelled) {
      sender.snapshotSent(message.to(), isSent);
    }
  }

  private boolean copy(PeerService target) throws IOException {
    try (SnapStore.Receipt receipt = target.receiveDatabase(message.snapshot().index())) {
      ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
      while (database.read(chunk.clear()) >= 0) {
        if (isCancelled || receiver.get() != target) {
          return false;
        }
        sentBytes.addAndGet(chunk.position());
        receipt.write(chunk.flip());
      }
      receipt.keep();
    }
    target.receive(message);
    return true;
  }

  @Override
  public long sentBytes() {
    return sentBytes.get();
  }

  @Override
  public void cancel() {
    isCancelled = true;
  }
}
