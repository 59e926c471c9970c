package dev.kvorum.utl;

import dev.kvorum.backup.format.DamagedObjectException;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.backup.format.Segment;
import dev.kvorum.backup.restore.Chain;
import dev.kvorum.backup.restore.Workspace;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.Terminal;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Disk;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Shows on a terminal how far a replay has come, and provides the replay's [Workspace].
final class ReplayProgress implements Workspace.Listener, AutoCloseable {
  private final Disk disk;
  private final Path file;
  private final Progress line;
  private volatile @Nullable Chain chain;
  private volatile @Nullable ObjectName segment;

  /// @param file for the database
  ReplayProgress(Disk disk, Path file, Terminal terminal) {
    this.disk = disk;
    this.file = file;
    this.line = Progress.show(terminal, this::text);
  }

  Workspace workspace() {
    return new Workspace(disk, file, Thread::startVirtualThread, this);
  }

  @Override
  public void unpacking(Chain next) {
    segment = null;
    chain = next;
  }

  @Override
  public void read(Segment next) {
    segment = next.name();
  }

  @Override
  public void skipped(DamagedObjectException snapshot) {
    LoggerFactory.getLogger(ReplayProgress.class)
        .atWarn()
        .addKeyValue("error", snapshot.getMessage())
        .log("using an older snapshot");
  }

  String text() {
    Chain whole = chain;
    ObjectName current = segment;
    if (whole == null) {
      return "listing the backup";
    }
    return current == null
        ? "unpacking the snapshot of revision " + whole.start().revision() + ": "
            + ByteSize.text(file.toFile().length())
        : "replaying revision " + current.end().revision() + " of " + whole.end().revision();
  }

  @Override
  public void close() {
    line.close();
  }
}
