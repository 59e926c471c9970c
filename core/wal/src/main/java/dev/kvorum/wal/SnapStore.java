package dev.kvorum.wal;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.raft.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// The `.snap` files of one member, and the databases received beside them. Owned by no loop: it keeps no state, and
/// purging beside a save takes but older files.
///
/// A `.snap` file holds what etcd 3.6 needs to start: the configuration, and membership as [V2MembershipJson]. It is
/// written before the log's mark ([Wal#saveSnapshot]), so that no mark lacks its file.
///
/// ```text
/// <term>-<index>.snap   protobuf { 1: crc32c(data)  2: data = raftpb.Snapshot }
/// <index>.snap.db       a whole database from the leader, until it is renamed onto `db`
/// tmp…, db.tmp…         half of something; removed at start
/// ```
public final class SnapStore {
  private static final String SNAP = ".snap";
  private static final String DATABASE = ".snap.db";

  /// Gigabytes that are synced at once keep every log on that disk waiting for seconds, and a leader who waits so long
  /// resigns.
  static final int UNSYNCED_BYTES_MAX = 16 << 20;

  /// The device writes a received database in parts of this size, while the next parts arrive.
  private static final int PREPARED_BYTES = 1 << 20;

  private final Disk disk;
  private final Path directory;
  private final Failpoints failpoints;
  private final AtomicLong receipts = new AtomicLong();

  /// @param directory a member's `snap`; must exist
  public SnapStore(Disk disk, Path directory) {
    this(disk, directory, Failpoints.NONE);
  }

  public SnapStore(Disk disk, Path directory, Failpoints failpoints) {
    this.disk = disk;
    this.failpoints = failpoints;
    this.directory = directory;
  }

  static String fileName(long term, long index) {
    return SegmentName.hex(term) + "-" + SegmentName.hex(index) + SNAP;
  }

  /// Writes `snapshot` as `<term>-<index>.snap`, durable on return. An empty snapshot is not written.
  public void save(Snapshot snapshot) throws IOException {
    save(snapshot, () -> {});
  }

  /// @param encoded runs between the encoding and the disk
  public void save(Snapshot snapshot, Runnable encoded) throws IOException {
    if (snapshot.isEmpty()) {
      return;
    }
    byte[] data = RaftCodec.encode(snapshot);
    long crc = Bytes.crc32c(data) & 0xFFFF_FFFFL;
    ProtoWriter out = ProtoWriter.measured(
        ProtoWriter.numberAlwaysSize(1, crc) + ProtoWriter.bytesAlwaysSize(2, data.length));
    out.numberAlways(1, crc);
    out.bytesAlways(2, data, 0, data.length);
    encoded.run();
    String name = fileName(snapshot.term(), snapshot.index());
    Path building = directory.resolve("tmp-" + name);
    try {
      disk.delete(building);
      try (DiskFile file = disk.open(building, Disk.OpenMode.CREATE_NEW)) {
        file.write(ByteBuffer.wrap(out.toByteArray()), 0);
        file.sync();
      }
      disk.rename(building, directory.resolve(name));
      disk.syncDirectory(directory);
    } catch (Throwable e) {
      disk.delete(building);
      throw e;
    }
  }

  /// Where the database that belongs to a snapshot at `index` lies: `<index>.snap.db`.
  public Path databaseFile(long index) {
    return directory.resolve(SegmentName.hex(index) + DATABASE);
  }

  /// Begins to receive the database of a snapshot at `index`.
  public Receipt receiveDatabase(long index) throws IOException {
    return receiveDatabase(index, List.of());
  }

  /// @param checks run by [Receipt#keep]
  public Receipt receiveDatabase(long index, List<DatabaseCheck> checks) throws IOException {
    // a name of its own: two senders may come with the same snapshot
    Path building = directory.resolve("tmp" + receipts.incrementAndGet() + "-" + SegmentName.hex(index) + DATABASE);
    disk.delete(building);
    return new Receipt(index, disk.open(building, Disk.OpenMode.CREATE_NEW), checks);
  }

  /// Examines a received database, and throws to refuse it.
  @FunctionalInterface
  public interface DatabaseCheck {
    void verify(Disk disk, Path file) throws IOException;
  }

  /// A database on its way in. Closed before [#keep], it leaves nothing behind.
  public final class Receipt implements AutoCloseable {
    private final long index;
    private final DiskFile file;
    private final List<DatabaseCheck> checks;
    private long size;
    private long synced;
    private boolean open = true;

    private Receipt(long index, DiskFile file, List<DatabaseCheck> checks) {
      this.index = index;
      this.file = file;
      this.checks = checks;
    }

    public void write(ByteBuffer bytes) throws IOException {
      int length = bytes.remaining();
      file.write(bytes, size);
      size += length;
      if (size - synced >= UNSYNCED_BYTES_MAX) {
        file.sync();
        synced = size;
      } else if (size / PREPARED_BYTES > (size - length) / PREPARED_BYTES) {
        file.prepareSync();
      }
    }

    public long size() {
      return size;
    }

    /// Call it after the last write and before [#keep].
    public void verify(DatabaseCheck check) throws IOException {
      check.verify(disk, file.path());
    }

    /// Makes the database durable under its name; one that is there already stays, and this one goes.
    public Path keep() throws IOException {
      for (DatabaseCheck check : checks) {
        verify(check);
      }
      Path target = databaseFile(index);
      file.sync();
      if (disk.exists(target)) {
        close(); // the sync below is still needed: an earlier process may have died between its rename and its sync
      } else {
        open = false;
        file.close();
        disk.rename(file.path(), target);
      }
      failpoints.reachDisk(Failpoint.SNAP_DB_RENAME_BEFORE_DIR_SYNC);
      failpoints.reachDisk(Failpoint.SNAP_DB_DIR_SYNC_ERROR);
      disk.syncDirectory(directory);
      return target;
    }

    @Override
    public void close() throws IOException {
      if (open) {
        open = false;
        file.close();
        disk.delete(file.path());
      }
    }
  }

  /// At start: removes what interrupted receives, saves and defragmentations left. @return the names removed
  public List<String> removeTemporaries() throws IOException {
    return remove(disk.list(directory).stream()
        .filter(name -> name.startsWith("tmp") || name.startsWith("db.tmp"))
        .filter(name -> !disk.isDirectory(directory.resolve(name)))
        .toList());
  }

  /// Removes received databases of snapshots before `index`. @return the names removed
  public List<String> releaseDatabasesBefore(long index) throws IOException {
    return remove(withSuffix(DATABASE).stream().filter(name -> isDatabaseBefore(name, index)).toList());
  }

  private static boolean isDatabaseBefore(String name, long index) {
    try {
      long found = Long.parseUnsignedLong(name, 0, name.length() - DATABASE.length(), 16);
      return Long.compareUnsigned(found, index) < 0;
    } catch (NumberFormatException notOurs) {
      return false;
    }
  }

  /// Removes all but the newest `snapshotsMax` `.snap` files (0: keeps all). Databases are not counted: the oldest may be
  /// the one that is about to be put in place.
  ///
  /// @param startIndex of the snapshot from which a start would go on. It stays, and all behind it: crashes may have
  ///     left any number of newer files that never came into force
  /// @return the names removed
  public List<String> purge(int snapshotsMax, long startIndex) throws IOException {
    List<String> names = withSuffix(SNAP);
    String start = SegmentName.hex(startIndex);
    return remove(names.stream()
        .limit(snapshotsMax == 0 ? 0 : Math.max(0, names.size() - snapshotsMax))
        .filter(name -> name.substring(name.indexOf('-') + 1).compareTo(start) < 0)
        .toList());
  }

  /// Oldest first: names begin with term and index, or with index.
  private List<String> withSuffix(String suffix) throws IOException {
    return disk.list(directory).stream()
        .filter(name -> name.endsWith(suffix) && !name.startsWith("tmp"))
        .toList();
  }

  private List<String> remove(List<String> names) throws IOException {
    for (String name : names) {
      disk.delete(directory.resolve(name));
    }
    return names;
  }
}
