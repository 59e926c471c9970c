package dev.kvorum.member;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Disks;
import dev.kvorum.env.FaultyDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/// What a test does to the machine's disk below a member.
final class TestFaults implements FaultyDisk.Faults {
  final FaultyDisk disk = new FaultyDisk(Disks.ofThisMachine(), this);
  private volatile Predicate<Path> syncFails = path -> false;
  private volatile LongSupplier freeBytes = () -> Long.MAX_VALUE;

  void reportFreeBytes(LongSupplier bytes) {
    freeBytes = bytes;
  }

  /// From now on, the sync of a file fails if `which` accepts the file.
  void failSyncs(Predicate<Path> which) {
    syncFails = which;
  }

  @Override
  public long freeBytes(long actualBytes) {
    return freeBytes.getAsLong();
  }

  @Override
  public void beforeSync(Path file, CompletableFuture<?> frozen) throws IOException {
    if (syncFails.test(file)) {
      throw new IOException("the disk is gone");
    }
  }

  /// Copies a member's directory as a killed process would leave it, without the spare segments.
  void image(Path from, Path to) throws IOException {
    disk.betweenChanges(() -> copy(Disks.ofThisMachine(), from, to));
  }

  private static void copy(Disk disk, Path from, Path to) throws IOException {
    if (disk.isDirectory(from)) {
      disk.createDirectories(to);
      for (String name : disk.list(from)) {
        copy(disk, from.resolve(name), to.resolve(name));
      }
    } else if (!from.toString().endsWith(".tmp")) {
      try (DiskFile in = disk.open(from, Disk.OpenMode.READ);
          DiskFile out = disk.open(to, Disk.OpenMode.CREATE_NEW)) {
        ByteBuffer written = ByteBuffer.allocate(Math.toIntExact(in.writtenSize())); // a segment is mostly unwritten
        in.readFully(written, 0);
        out.write(written.flip(), 0);
        out.resize(in.size());
      }
    }
  }
}
