package dev.kvorum.server.peer;

import dev.kvorum.state.backend.ReceivedDigests;
import dev.kvorum.wal.SnapStore;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a received database to disk.
///
/// Owned by the receiving loop, which never blocks. Workers write one batch at a time, and the loop reads ahead by at
/// most one batch. The file is deleted unless [#keep] succeeds.
final class DatabaseFile {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseFile.class);

  private static final int BATCH_BYTES = 1 << 20;

  private final Opening opening;
  private final @Nullable String digest;
  private final Executor workers;
  private final Executor home;
  private final Consumer<IOException> onFailure;
  private List<ByteBuf> batch = new ArrayList<>();
  private int batchBytes;
  private List<ByteBuf> writing = List.of();
  private @Nullable Runnable next;
  private @Nullable Kept onKept;
  private boolean busy;
  private boolean over;

  /// Used only by the current worker.
  private SnapStore.@Nullable Receipt file;

  /// Opens the file, on a worker.
  @FunctionalInterface
  interface Opening {
    SnapStore.Receipt open() throws IOException;
  }

  /// Called when the file is durable, with the time that the sync took.
  @FunctionalInterface
  interface Kept {
    void accept(long sizeBytes, long syncNanos);
  }

  @FunctionalInterface
  private interface DiskWork {
    void run() throws IOException;
  }

  /// @param digest the checksum that the sender has given, or null
  /// @param workers may wait for the disk
  /// @param home the loop that owns this
  /// @param onFailure called once on that loop; no other callback follows
  DatabaseFile(
      Opening opening, @Nullable String digest, Executor workers, Executor home, Consumer<IOException> onFailure) {
    this.opening = opening;
    this.digest = digest;
    this.workers = workers;
    this.home = home;
    this.onFailure = onFailure;
  }

  /// @param piece released by this
  /// @param more runs when there is room for another
  void write(ByteBuf piece, Runnable more) {
    if (over) {
      piece.release();
      return;
    }
    batch.add(piece);
    batchBytes += piece.readableBytes();
    if (!busy) {
      writeBatch();
    }
    if (batchBytes < BATCH_BYTES) {
      more.run();
    } else {
      next = more;
    }
  }

  /// Makes the file durable after all writes.
  void keep(Kept kept) {
    onKept = kept;
    if (!busy && !over) {
      goOn();
    }
  }

  /// Deletes the file, unless it was kept.
  void discard() {
    if (!over) {
      over = true;
      batch.forEach(ByteBuf::release);
      batch = List.of();
      if (!busy) {
        remove();
      }
    }
  }

  private void goOn() {
    if (!batch.isEmpty()) {
      writeBatch();
    } else if (onKept != null) {
      keepNow(onKept);
    }
    Runnable more = next;
    if (more != null) {
      next = null;
      more.run();
    }
  }

  private void writeBatch() {
    List<ByteBuf> pieces = batch;
    writing = pieces;
    batch = new ArrayList<>();
    batchBytes = 0;
    onDisk(
        () -> {
          for (ByteBuf piece : pieces) {
            opened().write(piece.nioBuffer());
          }
        },
        this::goOn);
  }

  private void keepNow(Kept kept) {
    long[] size = new long[1];
    long[] syncNanos = new long[1];
    onDisk(
        () -> {
          size[0] = opened().size();
          if (size[0] == 0) {
            throw new IOException("no database behind the message");
          }
          String expected = digest;
          if (expected != null) {
            opened().verify((disk, copy) -> ReceivedDigests.verifyAndRecord(disk, copy, expected));
          }
          long begun = System.nanoTime();
          opened().keep();
          syncNanos[0] = System.nanoTime() - begun;
        },
        () -> {
          over = true;
          kept.accept(size[0], syncNanos[0]);
        });
  }

  /// Does `work` on a worker, then goes on with `then` on the loop.
  private void onDisk(DiskWork work, Runnable then) {
    busy = true;
    try {
      workers.execute(() -> doWork(work, then));
    } catch (RejectedExecutionException full) {
      done(new IOException("no thread to write it", full), then);
    }
  }

  private void done(@Nullable IOException failure, Runnable then) {
    busy = false;
    writing.forEach(ByteBuf::release);
    writing = List.of();
    if (over) {
      remove();
    } else if (failure != null) {
      discard();
      onFailure.accept(failure);
    } else {
      then.run();
    }
  }

  private void remove() {
    try {
      workers.execute(this::close);
    } catch (RejectedExecutionException full) {
      close();
    }
  }

  // ---- On a worker

  private void doWork(DiskWork work, Runnable then) {
    IOException failure = null;
    try {
      work.run();
    } catch (IOException e) {
      failure = e;
    } catch (RuntimeException e) {
      failure = new IOException(e.toString(), e); // etcd would wait for an answer without a deadline
    }
    IOException why = failure;
    try {
      home.execute(() -> done(why, then));
    } catch (RejectedExecutionException stopped) {
      close();
    }
  }

  private SnapStore.Receipt opened() throws IOException {
    if (file == null) {
      file = opening.open();
    }
    return file;
  }

  private void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to remove what was received of a database");
    }
  }
}
