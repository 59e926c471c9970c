package dev.kvorum.sim.cluster;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Database files, looked at from outside.
public final class Databases {
  private static final int ROOT_OFFSET = 16 + 16;
  private static final int TRANSACTION_OFFSET = 16 + 48;
  private static final int LEAF = 2;
  /// What marks an element as a bucket.
  private static final int BUCKET = 1;

  private Databases() {}

  /// An empty disk for databases of simulated size.
  public static SimDisk disk() {
    SimDisk disk = new SimDisk();
    disk.mapAtMost(8 << 20);
    return disk;
  }

  /// All files in `directory` and its subdirectories. Empty if it does not exist.
  public static List<Path> filesBelow(SimDisk disk, Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String name : disk.isDirectory(directory) ? disk.list(directory) : List.<String>of()) {
      Path path = directory.resolve(name);
      files.addAll(disk.isDirectory(path) ? filesBelow(disk, path) : List.of(path));
    }
    return files;
  }

  /// A whole file, opened on a disk of its own.
  public static StateMachine open(byte[] file) throws IOException {
    SimDisk disk = disk();
    Path path = Path.of("/copy/db");
    disk.store(path, file);
    return open(disk, path);
  }

  private static StateMachine open(SimDisk disk, Path file) throws IOException {
    return StateMachine.open(disk, file, StateOptions.defaults().withBolt(BoltOptions.defaults().withInitialMapBytes(0)));
  }

  /// Up to which entry the file holds everything.
  static long appliedIndex(SimDisk disk, Path file) throws IOException {
    try (StateMachine state = open(disk.copy(), file)) {
      return state.backend().committedIndex();
    }
  }

  /// Which of the two meta pages is not that of the newest state.
  static int olderMeta(byte[] file, int pageBytes) {
    ByteBuffer bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    return bytes.getLong(TRANSACTION_OFFSET) < bytes.getLong(pageBytes + TRANSACTION_OFFSET) ? 0 : 1;
  }

  /// Whether the page that begins at `page` is a leaf that has no elements once `bit` of the byte at `offset` is flipped.
  static boolean emptiesLeaf(byte[] file, int page, int offset, int bit) {
    ByteBuffer header = ByteBuffer.wrap(file, page, 16).slice().order(ByteOrder.LITTLE_ENDIAN);
    int count = header.getShort(10) ^ (offset - page == 10 ? 1 << bit : 0) ^ (offset - page == 11 ? 256 << bit : 0);
    return header.getShort(8) == LEAF && count == 0;
  }

  /// Where the newest state's leaves begin that lie below a branch. Others are a bucket's root, and may be empty.
  static List<Integer> leavesBelowBranches(byte[] file, int pageBytes) {
    ByteBuffer bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    int newest = (1 - olderMeta(file, pageBytes)) * pageBytes;
    List<Integer> leaves = new ArrayList<>();
    collect(bytes, pageBytes, bytes.getLong(newest + ROOT_OFFSET), false, leaves);
    return leaves;
  }

  private static void collect(ByteBuffer file, int pageBytes, long id, boolean belowBranch, List<Integer> leaves) {
    int page = (int) id * pageBytes;
    boolean branch = file.getShort(page + 8) != LEAF;
    if (!branch && belowBranch) {
      leaves.add(page);
    }
    int count = file.getShort(page + 10);
    for (int element = page + 16; element < page + 16 + 16 * count; element += 16) {
      if (branch) {
        collect(file, pageBytes, file.getLong(element + 8), true, leaves);
      } else if (file.getInt(element) == BUCKET) {
        long root = file.getLong(element + file.getInt(element + 4) + file.getInt(element + 8));
        if (root != 0) { // else it lies inside its element
          collect(file, pageBytes, root, false, leaves);
        }
      }
    }
  }

  /// Where pages begin that have a header, the two meta pages left out: a page inside a longer one has none.
  static List<Integer> pages(byte[] file, int pageBytes) {
    ByteBuffer bytes = ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN);
    List<Integer> pages = new ArrayList<>();
    for (int id = 2; id < file.length / pageBytes; id++) {
      int flags = bytes.getShort(id * pageBytes + 8);
      if (bytes.getLong(id * pageBytes) == id && (flags == 1 || flags == LEAF || flags == 16)) {
        pages.add(id);
      }
    }
    return pages;
  }
}
