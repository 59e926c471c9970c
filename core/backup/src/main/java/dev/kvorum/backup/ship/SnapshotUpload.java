package dev.kvorum.backup.ship;

import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.store.FileStreams;
import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.request.BackgroundPace;
import dev.kvorum.state.backend.BackendSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends one snapshot to the store, on the snapshots' [StoreLoop].
///
/// It first copies the database to a local file. While a snapshot is open, the database cannot reuse its free pages,
/// so a slow store would make it grow.
///
/// @param isWanted false once the member has stopped or knows of damage
record SnapshotUpload(MemberView local, BackupTarget target, History history, BooleanSupplier isWanted) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotUpload.class);
  private static final int STEP_BYTES = 256 << 10;

  /// A longer step has waited for the store, which delays no request.
  private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);

  /// Closes `database`.
  void run(ObjectName name, BackendSnapshot database, StoreLoop.Action beforeUpload) throws IOException {
    long begun = local.world().clock().nanos();
    long size = database.sizeBytes();
    try (database;
        DiskFile copy = createCopy(size)) {
      long written = transfer(bytes -> database.read(ByteBuffer.wrap(bytes)), FileStreams.writing(copy));
      database.close();
      beforeUpload.run();
      ObjectStore.Content content =
          out -> {
            if (transfer(FileStreams.reading(copy)::read, out) != written) {
              throw new IOException("the local copy of the database has changed");
            }
          };
      history.write(name, size, content, target.random());
    }
    LOG.atInfo()
        .addKeyValue("object", history.pathOf(name))
        .addKeyValue("size", ByteSize.text(size))
        .addKeyValue("took", Duration.ofNanos(local.world().clock().nanos() - begun))
        .log("saved a snapshot to the backup");
  }

  /// The file has no name, so that a crash leaves nothing behind.
  private DiskFile createCopy(long size) throws IOException {
    requireWanted();
    Disk disk = local.world().disk();
    Path directory = local.config().memberDir();
    long needed = size + 2 * local.config().log().wal().segmentBytes();
    if (disk.freeBytes(directory) < needed) {
      throw new IOException(directory + " needs " + ByteSize.text(needed) + " of free space for a snapshot");
    }
    DiskFile copy = disk.open(directory.resolve("backup.tmp"), Disk.OpenMode.CREATE);
    try {
      disk.delete(copy.path());
      copy.resize(0);
      return copy;
    } catch (IOException e) {
      copy.close();
      throw e;
    }
  }

  @FunctionalInterface
  private interface Source {
    /// @return the number of bytes, or -1 at the end
    int read(byte[] bytes) throws IOException;
  }

  /// @return the CRC of the bytes
  private long transfer(Source source, OutputStream out) throws IOException {
    CRC32C crc = new CRC32C();
    byte[] bytes = new byte[STEP_BYTES];
    BackgroundPace.Step step = local.backgroundPace().beginStep();
    for (int count = source.read(bytes); count >= 0; count = source.read(bytes)) {
      requireWanted();
      crc.update(bytes, 0, count);
      out.write(bytes, 0, count);
      local.world().loops().pause(Math.min(step.pauseNanos(), PAUSE_NANOS_MAX));
      step = local.backgroundPace().beginStep();
    }
    return crc.getValue();
  }

  private void requireWanted() throws IOException {
    if (!isWanted.getAsBoolean()) {
      throw new IOException("the member has stopped, or its data is damaged");
    }
  }
}
