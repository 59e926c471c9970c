package dev.kvorum.server.net;

import dev.kvorum.api.Encoded;
import dev.kvorum.env.Clock;
import dev.kvorum.env.RealWorld;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Holdings;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The temporary file in which, under pressure, requests wait for their turn and output waits for its client.
///
/// Event loops reserve its blocks, and one worker does all reads and writes in the order in which they were asked for.
/// So a read sees the writes before it, and a freed block can be given out again at once. The file exists only while
/// it holds something. Any thread.
public final class SpillFile {
  private static final int BLOCK_BYTES = 16 * 1024;
  /// The part of the budget that requests may take on their way to the file, before their connections pause.
  private static final int UNWRITTEN_PARTS = 16;

  private final TemporaryFile file;
  private final MemoryBudget memory;
  private final long stallNanos;
  private final Executor worker;
  private final Clock clock;

  /// Guarded by itself.
  private final BitSet usedBlocks = new BitSet();
  private final Holdings holdings = new Holdings();
  private final AtomicLong unwrittenBytes = new AtomicLong();

  private volatile boolean isBusy;
  private volatile long busySinceNanos;

  /// @param stallNanos the file takes nothing more while one read or write has lasted that long
  public SpillFile(Path directory, MemoryBudget memory, long stallNanos) {
    this(directory, memory, stallNanos, newWorker(), RealWorld.CLOCK);
  }

  /// @param worker runs its tasks one at a time, in order
  public SpillFile(Path directory, MemoryBudget memory, long stallNanos, Executor worker, Clock clock) {
    this.file = new TemporaryFile(directory, memory.plan().heapBytes());
    this.memory = memory;
    this.stallNanos = stallNanos;
    this.worker = worker;
    this.clock = clock;
  }

  /// For a process without a data directory.
  public static SpillFile inTemporaryDirectory(MemoryBudget memory) {
    return new SpillFile(temporaryDirectory(), memory, TimeUnit.SECONDS.toNanos(1));
  }

  /// The launcher sets it from `TMPDIR`.
  public static Path temporaryDirectory() {
    return Path.of(System.getProperty("java.io.tmpdir"));
  }

  /// Its thread exists only while there is work, so nothing has to end it.
  private static Executor newWorker() {
    return new ThreadPoolExecutor(
        0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Thread.ofPlatform().daemon().name("spill").factory());
  }

  /// @param loop owns the entry, and runs its callbacks
  Entry open(ClientId client, Executor loop) {
    return new Entry(client, loop);
  }

  /// Whether requests arrive faster than they are written.
  boolean isBehind() {
    return unwrittenBytes.get() > memory.limitBytes() / UNWRITTEN_PARTS;
  }

  /// Whether so many connections have read once more before their pause that the memory is exhausted.
  private boolean isFarBehind() {
    return unwrittenBytes.get() > memory.limitBytes() / 4 && memory.usedBytes() > memory.plan().acceptBytesMax();
  }

  long stallNanos() {
    return stallNanos;
  }

  /// Runs `then` on `loop`, when the writes that were asked for until now are done.
  void afterWrites(Executor loop, Runnable then) {
    worker.execute(() -> post(loop, then));
  }

  private static void post(Executor loop, Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException stopped) {
      // the loop has closed its connections
    }
  }

  private boolean isStalled() {
    return isBusy && clock.nanos() - busySinceNanos >= stallNanos;
  }

  /// Gives the space after so many blocks back to the file system, unless it is in use again.
  private void shrinkTo(int blocks) {
    long kept;
    synchronized (usedBlocks) {
      kept = Math.max(blocks, usedBlocks.length());
    }
    file.truncate(kept * BLOCK_BYTES);
  }

  @FunctionalInterface
  private interface Transfer {
    /// Moves `count` bytes at `position` of the file. They follow `done` bytes of the whole.
    void run(long position, int done, int count) throws IOException;
  }

  /// A run of bytes in the file. Owned by one event loop.
  public final class Entry {
    private final ClientId client;
    private final Executor loop;
    /// Only appended to, so the worker may read the part that was filled when it got its task.
    private int[] blocks = new int[1];
    private int blockCount;
    private int size;

    private Entry(ClientId client, Executor loop) {
      this.client = client;
      this.loop = loop;
    }

    public int size() {
      return size;
    }

    /// Appends bytes that only the file refers to from now on. They are charged to the budget until they are written.
    ///
    /// @return as [#tryAppend]
    boolean tryMove(Encoded bytes, Consumer<Boolean> written) {
      if (isFarBehind() || !tryAppend(bytes, written)) {
        return false;
      }
      memory.force(bytes.size());
      unwrittenBytes.addAndGet(bytes.size());
      int count = bytes.size();
      worker.execute(
          () -> {
            unwrittenBytes.addAndGet(-count);
            memory.give(count);
          });
      return true;
    }

    /// @param written learns whether the write has succeeded
    /// @return false if the client has its share of the file, or if the disk hangs
    boolean tryAppend(Encoded bytes, Consumer<Boolean> written) {
      if (isStalled() || !tryReserve(Math.ceilDiv(size + bytes.size(), BLOCK_BYTES) - blockCount)) {
        return false;
      }
      InputStream source = bytes.stream();
      transfer(size, bytes.size(), (position, done, count) -> file.write(position, source.readNBytes(count)), written);
      size += bytes.size();
      return true;
    }

    private boolean tryReserve(int count) {
      long freeBytes = file.sizeMax() - holdings.total() - (long) count * BLOCK_BYTES;
      if (count > 0 && !Holdings.isWithinShare(holdings.ofClient(client), holdings.ofConnection(client), freeBytes)) {
        return false;
      }
      if (blockCount == 0 && count > 0) {
        memory.count(Protection.SPILL);
      }
      holdings.add(client, (long) count * BLOCK_BYTES);
      if (blockCount + count > blocks.length) {
        blocks = Arrays.copyOf(blocks, 2 * (blockCount + count));
      }
      synchronized (usedBlocks) {
        for (int i = 0, block = 0; i < count; i++) {
          block = usedBlocks.nextClearBit(block);
          usedBlocks.set(block);
          blocks[blockCount++] = block;
        }
      }
      return true;
    }

    /// @param then gets null if the read has failed
    public void read(int offset, int length, Consumer<byte @Nullable []> then) {
      byte[] bytes = new byte[length];
      transfer(
          offset, length, (position, done, count) -> file.read(position, bytes, done, count),
          succeeded -> then.accept(succeeded ? bytes : null));
    }

    private void transfer(int offset, int length, Transfer transfer, Consumer<Boolean> then) {
      int[] known = blocks;
      worker.execute(
          () -> {
            boolean succeeded = tryTransfer(known, offset, length, transfer);
            post(loop, () -> then.accept(succeeded));
          });
    }

    private boolean tryTransfer(int[] known, int offset, int length, Transfer transfer) {
      busySinceNanos = clock.nanos();
      isBusy = true;
      try {
        for (int done = 0, count; done < length; done += count) {
          int inBlock = (offset + done) % BLOCK_BYTES;
          count = Math.min(length - done, BLOCK_BYTES - inBlock);
          transfer.run((long) known[(offset + done) / BLOCK_BYTES] * BLOCK_BYTES + inBlock, done, count);
        }
        return true;
      } catch (IOException | OutOfMemoryError e) { // direct memory has a limit of its own
        file.failed(e);
        return false;
      } finally {
        isBusy = false;
      }
    }

    /// Frees the blocks. Reads that were asked for still finish. A second call does nothing.
    public void close() {
      holdings.add(client, (long) -blockCount * BLOCK_BYTES);
      synchronized (usedBlocks) {
        int lengthBefore = usedBlocks.length();
        for (; blockCount > 0; blockCount--) {
          usedBlocks.clear(blocks[blockCount - 1]);
        }
        if (usedBlocks.length() < lengthBefore) {
          // Measured now, because another entry may ask for a read, and close, before the task runs.
          int length = usedBlocks.length();
          worker.execute(() -> shrinkTo(length));
        }
      }
    }
  }
}
