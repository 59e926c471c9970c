package dev.kvorum.member.storage;

import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.env.World;
import dev.kvorum.member.config.IndexFileOptions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.BackgroundPace;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.keys.IndexFile;
import dev.kvorum.state.keys.IndexFileWriter;
import dev.kvorum.state.keys.IndexOrigin;
import dev.kvorum.state.keys.KvStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the [IndexFile] close to the db (ADR 13). The file is a cache, so a failure to write it never stops the
/// member. Owned by the apply loop; the file is written on the backend loop, in steps between commits.
final class IndexFileJob {
  private static final Logger LOG = LoggerFactory.getLogger(IndexFileJob.class);

  /// A new file is due after as many changes as this fraction of the keys. A start reads those changes from the db.
  private static final int KEYS_PER_CHANGE = 16;

  /// The pause after a large file limits the average rate of writing to 1 MB/s.
  private static final long PAUSE_NANOS_PER_BYTE = 1_000;

  /// The file leaves this much space to the WAL and the db, because a member stops when either of them cannot grow.
  private static final long FREE_BYTES_MIN = 256 << 20;

  private final Clock clock;
  private final Path directory;
  private final IndexFileOptions options;
  private final boolean syncs;
  private final IndexFile file;
  private final StateMachine machine;
  private final Loop applyLoop;
  private final BackendLoop backendLoop;
  private final BackendCommits commits;
  private Saved saved;
  /// From the start of a file until the end of the pause after it.
  private boolean busy;
  private volatile @Nullable IndexFileWriter writing;

  /// What the file holds of one store. A snapshot from the leader brings a new store.
  private static final class Saved {
    final KvStore keys;
    final Backend backend;
    /// Null when the file is absent or out of date. Set by the backend loop, as are the next two.
    volatile IndexFile.@Nullable Header header;
    /// [KvStore#changeCount] when the file was begun.
    volatile long changeCount;
    volatile boolean exists;
    /// The db's bytes in use when the last file was begun, or the store was opened.
    long inUseBytes;
    /// The db's lineage when the file was last stamped for a new one.
    long stampedLineage;

    Saved(StateMachine machine) {
      keys = machine.keys();
      backend = machine.backend();
      header = keys.indexOrigin().header();
      exists = keys.indexOrigin().kind() != IndexOrigin.Kind.NO_FILE;
      inUseBytes = exists ? backend.size().inUseBytes() : 0;
    }

    /// The header, unless a compaction has been accepted since.
    IndexFile.@Nullable Header current() {
      IndexFile.Header last = header;
      return last != null && last.compactRevision() == keys.compactRevision() ? last : null;
    }
  }

  IndexFileJob(
      World world, MemberConfig config, StateMachine machine, Loop applyLoop, BackendLoop backendLoop,
      BackendCommits commits) {
    this.commits = commits;
    this.clock = world.clock();
    this.directory = config.memberDir();
    this.options = config.backend().indexFile();
    this.syncs = !config.log().wal().unsafeNoSync();
    this.file = new IndexFile(world.disk(), config.indexFile());
    this.machine = machine;
    this.applyLoop = applyLoop;
    this.backendLoop = backendLoop;
    this.saved = opened();
  }

  private Saved opened() {
    IndexOrigin origin = machine.keys().indexOrigin();
    if (origin.kind() != IndexOrigin.Kind.NO_FILE) {
      var line =
          LOG.atInfo()
              .addKeyValue("path", file.path().toString())
              .addKeyValue("source", origin.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'))
              .addKeyValue("records-indexed", origin.recordsIndexed());
      if (!origin.rejection().isEmpty()) {
        line = line.addKeyValue("reason", origin.rejection());
      }
      line.log("restored key index");
    }
    return new Saved(machine);
  }

  /// A snapshot from the leader has replaced the state.
  void replaced() {
    saved = opened();
  }

  /// Stamps the file for a new lineage of the db, and begins a new file if one is due.
  void proceed() {
    Saved store = saved;
    stampForLineage(store);
    if (busy || !isDue(store)) {
      return;
    }
    IndexFileWriter writer = store.keys.saveIndex(file);
    if (writer != null) {
      busy = true;
      writing = writer;
      long changeCount = store.keys.changeCount();
      store.inUseBytes = store.backend.size().inUseBytes();
      long begun = clock.nanos();
      commits.commit(); // a stamped file must not be ahead of the db
      backendLoop.execute(() -> step(store, writer, changeCount, begun));
    }
  }

  private boolean isDue(Saved store) {
    long changes = store.keys.changeCount() - store.changeCount;
    return changes >= Math.max(options.changesMin(), store.keys.keyCount() / KEYS_PER_CHANGE)
        || (changes > 0 && store.backend.size().inUseBytes() - store.inUseBytes > options.readBytesMax())
        || (store.exists && store.current() == null);
  }

  /// On the backend loop.
  private void step(Saved store, IndexFileWriter writer, long changeCount, long begunNanos) {
    if (!backendLoop.isWriting(store.backend) || writer.hasEnded()) {
      abandon();
      pause(0);
      return;
    }
    try {
      if (file.disk().freeBytes(directory) < FREE_BYTES_MIN) {
        throw new IOException("the disk has less than " + (FREE_BYTES_MIN >> 20) + " MiB of free space");
      }
      BackgroundPace.Step step = backendLoop.pace().beginStep();
      IndexFile.Header header = writer.step(options.stepBytes(), syncs);
      if (header == null) {
        backendLoop.schedule(step.pauseNanos(), () -> step(store, writer, changeCount, begunNanos));
        return;
      }
      writing = null;
      store.header = header;
      store.changeCount = changeCount;
      store.exists = true;
      if (store.backend.lineage() != 0) {
        stamp(store, header);
      }
      LOG.atInfo()
          .addKeyValue("path", file.path().toString())
          .addKeyValue("revision", header.revision())
          .addKeyValue("keys", header.keyCount())
          .addKeyValue("bytes", header.bodyBytes())
          .addKeyValue("took", Duration.ofNanos(clock.nanos() - begunNanos))
          .log("saved key index");
      pause(Math.max(options.pauseNanos(), header.bodyBytes() * PAUSE_NANOS_PER_BYTE));
    } catch (IOException e) {
      warn(e);
      abandon();
      pause(Math.max(options.pauseNanos(), KEYS_PER_CHANGE * (clock.nanos() - begunNanos)));
    }
  }

  private void pause(long nanos) {
    applyLoop.execute(
        () ->
            applyLoop.schedule(
                nanos,
                () -> {
                  busy = false;
                  proceed();
                }));
  }

  /// Stamps the file after the last commit of a clean stop. Call it once the apply loop has ended.
  void stamp() {
    Saved store = saved;
    backendLoop.execute(() -> stamp(store, store.current()));
  }

  /// A lineage outlasts commits and kills, so its stamp does not wait for the stop.
  private void stampForLineage(Saved store) {
    long lineage = store.backend.lineage();
    if (lineage != 0 && lineage != store.stampedLineage) {
      store.stampedLineage = lineage;
      backendLoop.execute(() -> stamp(store, store.header));
    }
  }

  /// On the backend loop.
  private void stamp(Saved store, IndexFile.@Nullable Header header) {
    if (header != null && backendLoop.isWriting(store.backend)) {
      try {
        file.stamp(header, store.backend);
      } catch (IOException e) {
        warn(e);
      }
    }
  }

  /// Removes an unfinished file. On the backend loop, or once that loop has ended.
  void abandon() {
    IndexFileWriter unfinished = writing;
    writing = null;
    if (unfinished != null) {
      try {
        unfinished.close();
      } catch (IOException e) {
        warn(e);
      }
    }
  }

  private void warn(IOException failure) {
    LOG.atWarn()
        .addKeyValue("path", file.path().toString())
        .addKeyValue("error", failure.getMessage())
        .log("failed to save key index; the next start may take longer");
  }
}
