package dev.kvorum.bolt;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The file of a database's [Checksums]. It fits in one sector and is overwritten in place. Numbers are big-endian.
///
/// ```text
/// "KVSUMS01" · creation time of the database 8 · creation time of this file 8
/// current StateChecksum 64 · pending StateChecksum 64 · CRC-32C of all before 4
/// ```
final class ChecksumFile implements AutoCloseable {
  private static final long MAGIC = 0x4B5653554D533031L;
  private static final int CHECKED_BYTES = 3 * Long.BYTES + 2 * StateChecksum.BYTES;
  private static final int BYTES = CHECKED_BYTES + Integer.BYTES;

  private final Disk disk;
  private final ChecksumOptions options;
  private @Nullable DiskFile file;
  private boolean isNameDurable;
  private long databaseCreatedNanos;
  private long createdNanos;

  /// @param current a state that the database has reached
  /// @param pending the state that the database was about to reach, or [StateChecksum#NONE]
  /// @param isDatabaseReplaced whether the database has become another file, while this file has not
  /// @param isSameDatabase whether the database is known to be the file that it was
  record Saved(StateChecksum current, StateChecksum pending, boolean isDatabaseReplaced, boolean isSameDatabase) {
    /// Whether `found` is a saved state in every respect.
    boolean has(StateChecksum found) {
      StateChecksum expected = expectedFor(found);
      return expected != null && expected.version() == found.version() && expected.digest().equals(found.digest());
    }

    /// The saved state that `found` must equal. Returns null if another program has written the database.
    @Nullable StateChecksum expectedFor(StateChecksum found) {
      if (pending.hasMetaPagesOf(found) && pending.digest().equals(found.digest())) {
        return pending;
      }
      // Another file, or another program's commit in place of the pending one, can have equal meta pages by chance.
      if (current.hasMetaPagesOf(found) && (!isDatabaseReplaced || current.version() == found.version())) {
        return current;
      }
      return pending.hasMetaPagesOf(found) && !isOtherCommit(found) ? pending : null;
    }

    /// The version alone is no proof, because it can be damaged, too.
    private boolean isOtherCommit(StateChecksum found) {
      long id = pending.digest().differingPage(found.digest());
      boolean isOnePage = id >= 0 && id < found.pageCount();
      return !isOnePage && found.version() != pending.version() && found.version() >= current.version();
    }
  }

  ChecksumFile(Disk disk, ChecksumOptions options) {
    this.disk = disk;
    this.options = options;
  }

  /// Returns null if the file is missing, unreadable or invalid.
  @Nullable Saved read() {
    ByteBuffer in = ByteBuffer.allocate(BYTES);
    try (DiskFile source = disk.open(options.file(), Disk.OpenMode.READ)) {
      source.readFully(in, 0);
      if (in.flip().getLong() != MAGIC || in.getInt(CHECKED_BYTES) != checksum(in)) {
        return null;
      }
      long created = disk.createdNanos(options.database());
      boolean hasSameTime = in.getLong() == created;
      boolean isSameFile = in.getLong() == disk.createdNanos(options.file());
      return new Saved(
          StateChecksum.read(in), StateChecksum.read(in), isSameFile && !hasSameTime, hasSameTime && created != 0);
    } catch (IOException unreadable) {
      return null;
    }
  }

  void write(StateChecksum current, StateChecksum pending, boolean syncs) throws IOException {
    DiskFile target = opened();
    ByteBuffer out = ByteBuffer.allocate(BYTES).putLong(MAGIC).putLong(databaseCreatedNanos).putLong(createdNanos);
    current.write(out);
    pending.write(out);
    target.write(out.putInt(checksum(out)).flip(), 0);
    if (syncs) {
      target.sync();
      if (!isNameDurable) {
        disk.syncDirectory(Objects.requireNonNull(options.file().toAbsolutePath().getParent()));
        isNameDurable = true;
      }
    }
  }

  private DiskFile opened() throws IOException {
    DiskFile opened = file;
    if (opened == null) {
      databaseCreatedNanos = disk.createdNanos(options.database());
      opened = disk.open(options.file(), Disk.OpenMode.CREATE);
      file = opened;
      createdNanos = disk.createdNanos(options.file());
    }
    return opened;
  }

  private static int checksum(ByteBuffer content) {
    CRC32C crc = new CRC32C();
    crc.update(content.array(), 0, CHECKED_BYTES);
    return (int) crc.getValue();
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
