package dev.kvorum.member.consensus;

import dev.kvorum.env.Loop;
import dev.kvorum.raft.Entry;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.wal.WalCursor;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The next entries from the WAL for one follower. A worker reads them, because the raft loop, which owns this object,
/// must not wait for the disk.
final class WalReadAhead {
  private static final Logger LOG = LoggerFactory.getLogger(WalReadAhead.class);

  private final long member;
  private final WalCursor cursor;
  private final Executor workers;
  private final Loop loop;
  private final Runnable afterRead;

  /// Stays until other entries are asked for, because Raft repeats a probe that the follower has dropped.
  private List<Entry> batch = List.of();

  private boolean isReading;
  private boolean hasBegun;
  private boolean hasFailed;

  /// @param afterRead runs on `loop`, also after a failure
  WalReadAhead(long member, WalCursor cursor, Executor workers, Loop loop, Runnable afterRead) {
    this.member = member;
    this.cursor = cursor;
    this.workers = workers;
    this.loop = loop;
    this.afterRead = afterRead;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /// See [WalCursor#read]. Empty until the entries are read.
  List<Entry> get(long low, long high, long bytesMax) {
    if (!batch.isEmpty() && batch.getFirst().index() == low) {
      return batch;
    }
    if (!hasBegun) {
      hasBegun = true;
      LOG.atInfo()
          .addKeyValue("remote-peer-id", MemberIds.toHex(member))
          .addKeyValue("entries", high - low)
          .log("sending entries from the WAL to a member that is behind");
    }
    if (!isReading) {
      batch = List.of();
      isReading = true;
      try {
        workers.execute(() -> read(low, high, bytesMax));
      } catch (RejectedExecutionException full) {
        isReading = false; // Raft asks again after the next heartbeat
      }
    }
    return List.of();
  }

  /// On a worker.
  private void read(long low, long high, long bytesMax) {
    List<Entry> entries = List.of();
    try {
      entries = cursor.read(low, high, bytesMax);
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("remote-peer-id", MemberIds.toHex(member))
          .addKeyValue("error", e.toString())
          .log("failed to read entries from the WAL for a member that is behind; it needs a snapshot");
    } finally {
      List<Entry> result = entries;
      loop.execute(() -> finish(result));
    }
  }

  private void finish(List<Entry> entries) {
    batch = entries;
    isReading = false;
    hasFailed = entries.isEmpty();
    afterRead.run();
  }
}
