package dev.kvorum.member.storage;

import dev.kvorum.env.ByteSize;
import dev.kvorum.state.backend.BackendSize;
import dev.kvorum.state.keys.Compaction;
import dev.kvorum.state.keys.KvHash;
import dev.kvorum.state.keys.TooManyKeysException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Logs operations on the db file and its resulting size, with etcd's messages.
public final class BackendLog {
  private static final Logger LOG = LoggerFactory.getLogger(BackendLog.class);

  private BackendLog() {}

  /// @param thresholdBytes of free pages, from which a start would have defragmented
  public static void notDefragmenting(BackendSize size, long thresholdBytes) {
    bytes(sizes(LOG.atInfo(), size), "bootstrap-defrag-threshold", thresholdBytes).log("Skipping defragmentation");
  }

  public static void defragmenting(Path file, BackendSize size) {
    sizes(LOG.atInfo().addKeyValue("path", file.toString()), size).log("defragmenting");
  }

  public static void defragmented(Path file, BackendSize before, BackendSize after, long tookNanos) {
    sizes(LOG.atInfo().addKeyValue("path", file.toString()), after)
        .addKeyValue("current-db-size-bytes-diff", after.bytes() - before.bytes())
        .addKeyValue("current-db-size-in-use-bytes-diff", after.inUseBytes() - before.inUseBytes())
        .addKeyValue("took", Duration.ofNanos(tookNanos))
        .log("finished defragmenting directory");
  }

  static void resuming(Compaction compaction) {
    LOG.atInfo().addKeyValue("scheduled-compact-revision", compaction.revision()).log("resume scheduled compaction");
  }

  static void compacting(Compaction compaction) {
    LOG.atInfo().addKeyValue("revision", compaction.revision()).log("compact tree index");
  }

  /// @param hash null if the compaction was resumed after a stop, or its hash is not computed yet
  static void compacted(Compaction compaction, @Nullable KvHash hash, BackendSize size, long tookNanos) {
    LoggingEventBuilder line =
        LOG.atInfo()
            .addKeyValue("compact-revision", compaction.revision())
            .addKeyValue("took", Duration.ofNanos(tookNanos))
            .addKeyValue("number-of-keys-compacted", compaction.deleted());
    sizes(hash == null ? line : hashed(line, hash), size).log("finished scheduled compaction");
    if (compaction.isResumed()) {
      LOG.info("previous compaction was interrupted, skip storing compaction hash value");
    } else if (hash != null) {
      hashed(LOG.atInfo(), hash)
          .addKeyValue("revision", hash.revision())
          .addKeyValue("compact-revision", hash.compactRevision())
          .log("storing new hash");
    }
  }

  /// The database that a leader sent has been read.
  static void receivedOpened() {
    LOG.info("applySnapshot: opened snapshot backend");
  }

  static void receivedTooLarge(TooManyKeysException cause) {
    LOG.atWarn()
        .addKeyValue("needed-bytes", cause.neededBytes())
        .addKeyValue("free-bytes", cause.bytesMax())
        .log("the leader's keys do not fit into the memory beside the old ones; the member restarts to load them");
  }

  private static LoggingEventBuilder hashed(LoggingEventBuilder line, KvHash hash) {
    return line.addKeyValue("hash", Integer.toUnsignedLong(hash.hash()));
  }

  private static LoggingEventBuilder sizes(LoggingEventBuilder line, BackendSize size) {
    return bytes(bytes(line, "current-db-size", size.bytes()), "current-db-size-in-use", size.inUseBytes());
  }

  /// Adds the size both as a number and in readable form.
  private static LoggingEventBuilder bytes(LoggingEventBuilder line, String key, long bytes) {
    return line.addKeyValue(key + "-bytes", bytes).addKeyValue(key, ByteSize.text(bytes));
  }
}
