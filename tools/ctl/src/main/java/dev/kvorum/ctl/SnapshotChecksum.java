package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Digests;
import java.security.MessageDigest;
import java.util.Arrays;

/// Whether a snapshot came over whole: its last 32 bytes are the SHA-256 of all before them.
final class SnapshotChecksum {
  private static final int BYTES = 32;

  /// Pages are a multiple of it, whatever their size.
  private static final int SECTOR_BYTES = 512;

  private final MessageDigest digest = Digests.sha256();
  /// The newest bytes, which may turn out to be the checksum.
  private byte[] last = {};

  void add(byte[] next) {
    if (next.length >= BYTES) {
      digest.update(last);
      digest.update(next, 0, next.length - BYTES);
      last = Arrays.copyOfRange(next, next.length - BYTES, next.length);
      return;
    }
    byte[] both = Arrays.copyOf(last, last.length + next.length);
    System.arraycopy(next, 0, both, last.length, next.length);
    int surplus = Math.max(0, both.length - BYTES);
    digest.update(both, 0, surplus);
    last = Arrays.copyOfRange(both, surplus, both.length);
  }

  /// Whether a snapshot of `size` bytes ends with a checksum.
  static boolean isPresent(long size) {
    return size % SECTOR_BYTES == BYTES;
  }

  /// Call it once, after the last [#add].
  boolean matches() {
    return Arrays.equals(digest.digest(), last);
  }

  /// @param size of all that was added
  void require(long size) throws ToolException {
    if (!isPresent(size)) {
      throw new ToolException(ExitStatus.INTERRUPTED, "sha256 checksum not found [bytes: " + size + "]");
    }
    if (!matches()) {
      throw new ToolException(ExitStatus.INTERRUPTED, "the snapshot was damaged on its way: its sha256 is another");
    }
  }
}
