package dev.kvorum.sim.world;

import dev.kvorum.env.Disk;
import dev.kvorum.env.Disk.OpenMode;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.InvariantViolation;
import dev.kvorum.simdisk.PowerLoss;
import dev.kvorum.simdisk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// A [SimDisk] as one process sees it: every operation takes time, in which the other loops go on, and power lost
/// during one ends the process there.
public final class LatentDisk implements Disk {

  private final SimDisk disk;
  private final SimHost host;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Speed speed;
  private final List<DiskFile.Mapping> mappings = new ArrayList<>();
  private Witness witness = Witness.NONE;
  private long hangNanos;
  private long databaseHangNanos;
  private long slowNanos;
  private boolean stalls = true;

  /// How long operations take, in nanoseconds; each time is drawn around these.
  ///
  /// @param stallPerMille how many of a thousand syncs take `stallNanos` more
  public record Speed(long writeNanos, long syncNanos, int stallPerMille, long stallNanos) {
    public static final Speed QUICK = new Speed(5_000, 300_000, 0, 0);
  }

  /// A change: `sync`, `write` and the like.
  ///
  /// @param position where a write begins; 0 for what has no place in its file
  public record Deed(String what, Path path, long position) {
    public boolean isWriteOf(String fileNameEnd) {
      return what.equals("write") && path.toString().endsWith(fileNameEnd);
    }

    /// @param directory anywhere in the path, between slashes
    public boolean isRenameIn(String directory) {
      return what.equals("rename") && path.toString().contains(directory);
    }
  }

  /// Called for each change that the process makes on the disk. It may kill the process there.
  public interface Witness {
    Witness NONE =
        new Witness() {
          @Override
          public void about(Deed deed) {}

          @Override
          public void did(Deed deed) {}
        };

    void about(Deed deed);

    void did(Deed deed);
  }

  /// Disk work that may fail.
  private interface Work<T> {
    T run() throws IOException;
  }

  public LatentDisk(SimDisk disk, SimHost host, SplittableRandom random, Speed speed) {
    this.disk = disk;
    this.host = host;
    this.scheduler = host.scheduler();
    this.random = random;
    this.speed = speed;
  }

  public void witness(Witness one) {
    witness = one;
  }

  /// The next sync of the log takes so much longer.
  public void hangLog(long nanos) {
    hangNanos = nanos;
  }

  /// The next sync of the database takes about this much longer.
  public void hangDatabase(long nanos) {
    databaseHangNanos = nanos;
  }

  /// Every sync takes about this much longer.
  public void slowSyncs(long nanos) {
    slowNanos = nanos;
  }

  /// Ends the stalls. A leader with a stalling disk is soon replaced, and the next leader resets all leases' TTLs.
  public void beFair() {
    stalls = false;
    hangNanos = 0;
  }

  /// After its process is gone: closes its maps.
  public void discard() {
    mappings.forEach(DiskFile.Mapping::close);
    mappings.clear();
  }

  private <T> T changing(Deed deed, long bytes, long nanos, Work<T> work) throws IOException {
    if (!host.isCurrent()) {
      return work.run(); // a judge looks at what a dead member left
    }
    checkNotBorrowing();
    long takes = nanos / 2 + random.nextLong(nanos + 1) + bytes / 2;
    if (isWriteAhead(deed)) {
      scheduler.spend(takes);
    } else {
      scheduler.sleep(takes);
    }
    scheduler.trace().event(scheduler.now(), host.name(), deed.what, deed.path.hashCode(), bytes);
    if (scheduler.trace().isTold()) {
      scheduler.trace().aside(scheduler.now(), host.name(), disk.operations() + " " + deed.what + " " + deed.path);
    }
    witness.about(deed);
    T done = guarded(work);
    witness.did(deed);
    return done;
  }

  /// A borrower may be a network thread, which must never wait for the disk.
  private void checkNotBorrowing() {
    Strand current = scheduler.current();
    if (current != null && current.borrowed != null) {
      throw new InvariantViolation(current.name + " uses the disk in a borrowed turn of " + current.borrowed);
    }
  }

  /// The WAL spins while a worker writes zeros ahead of it, which would block the simulator's only thread.
  private boolean isWriteAhead(Deed deed) {
    Strand current = scheduler.current();
    return current != null
        && current.name.endsWith("/worker")
        && !deed.what.equals("sync")
        && deed.path.toString().endsWith(".wal");
  }

  private <T> T guarded(Work<T> work) throws IOException {
    try {
      return work.run();
    } catch (PowerLoss off) {
      host.kill("power lost at operation " + disk.operations());
      throw off;
    }
  }

  private <T> T reading(Work<T> work) throws IOException {
    if (host.isCurrent()) {
      checkNotBorrowing();
      scheduler.spend(500);
      if (random.nextInt(16) == 0) {
        scheduler.sleep(random.nextLong(20_000));
      }
    }
    return guarded(work);
  }

  private void change(String what, Path path, long nanos, Change work) throws IOException {
    change(new Deed(what, path, 0), 0, nanos, work);
  }

  private void change(Deed deed, long bytes, long nanos, Change work) throws IOException {
    changing(
        deed,
        bytes,
        nanos,
        () -> {
          work.run();
          return true;
        });
  }

  private interface Change {
    void run() throws IOException;
  }

  private long syncNanos() {
    boolean stall = random.nextInt(1_000) < speed.stallPerMille && stalls;
    return speed.syncNanos + slowNanos + (stall ? speed.stallNanos : 0);
  }

  @Override
  public DiskFile open(Path file, OpenMode mode) throws IOException {
    if (mode == OpenMode.WRITE && isWriteAhead(new Deed("open", file, 0))) {
      return new LatentFile(guarded(() -> disk.open(file, mode)));
    }
    DiskFile opened =
        mode == OpenMode.CREATE || mode == OpenMode.CREATE_NEW
            ? changing(new Deed("open", file, 0), 0, speed.writeNanos, () -> disk.open(file, mode))
            : reading(() -> disk.open(file, mode));
    return new LatentFile(opened);
  }

  @Override
  public boolean exists(Path path) {
    return disk.exists(path);
  }

  @Override
  public long changeStamp(Path file) throws IOException {
    return disk.changeStamp(file);
  }

  @Override
  public long createdNanos(Path file) throws IOException {
    return reading(() -> disk.createdNanos(file));
  }

  @Override
  public long freeBytes(Path directory) {
    return disk.freeBytes(directory);
  }

  @Override
  public boolean isDirectory(Path path) {
    return disk.isDirectory(path);
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return reading(() -> disk.list(directory));
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    change("mkdir", directory, speed.writeNanos, () -> disk.createDirectories(directory));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    change("rename", from, speed.writeNanos, () -> disk.rename(from, to));
  }

  @Override
  public boolean delete(Path path) throws IOException {
    return changing(new Deed("delete", path, 0), 0, speed.writeNanos, () -> disk.delete(path));
  }

  @Override
  public void deleteTree(Path path) throws IOException {
    change("delete-tree", path, speed.writeNanos, () -> disk.deleteTree(path));
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    change("sync-directory", directory, syncNanos(), () -> disk.syncDirectory(directory));
  }

  private final class LatentFile implements DiskFile {
    private final DiskFile file;

    LatentFile(DiskFile file) {
      this.file = file;
    }

    @Override
    public Path path() {
      return file.path();
    }

    @Override
    public int read(ByteBuffer dst, long position) throws IOException {
      return reading(() -> file.read(dst, position));
    }

    @Override
    public void write(ByteBuffer src, long position) throws IOException {
      change(new Deed("write", path(), position), src.remaining(), speed.writeNanos, () -> file.write(src, position));
    }

    @Override
    public void write(ByteBuffer[] sources, long position) throws IOException {
      long bytes = 0;
      for (ByteBuffer source : sources) {
        bytes += source.remaining();
      }
      change(new Deed("write", path(), position), bytes, speed.writeNanos, () -> file.write(sources, position));
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void resize(long size) throws IOException {
      change("resize", path(), speed.writeNanos, () -> file.resize(size));
    }

    @Override
    public void allocate(long size) throws IOException {
      change("allocate", path(), speed.writeNanos, () -> file.allocate(size));
    }

    @Override
    public void sync() throws IOException {
      change("sync", path(), syncNanos() + hang(), file::sync);
    }

    private long hang() {
      long hangs = 0;
      if (path().toString().endsWith(".wal")) {
        hangs = hangNanos;
        hangNanos = 0;
      } else if (path().endsWith("db")) {
        hangs = databaseHangNanos;
        databaseHangNanos = 0;
      }
      return hangs;
    }

    @Override
    public Mapping map(long length) throws IOException {
      Mapping mapping = file.map(length);
      mappings.add(mapping);
      return mapping;
    }

    @Override
    public boolean tryFlock(boolean exclusive) throws IOException {
      return file.tryFlock(exclusive);
    }

    @Override
    public boolean tryRecordLock() throws IOException {
      return file.tryRecordLock();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}
