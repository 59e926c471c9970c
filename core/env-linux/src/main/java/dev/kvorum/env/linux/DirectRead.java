package dev.kvorum.env.linux;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Set;

/// A read with `O_DIRECT`, which neither fills nor empties the page cache. The kernel first writes the dirty pages of
/// the range, so the read returns all earlier writes.
final class DirectRead {
  /// The result of [#read] if the kernel has not asked the device.
  static final int REFUSED = -2;

  private static final int F_GETFL = 3;
  private static final int F_SETFL = 4;
  private static final int O_DIRECT = "aarch64".equals(System.getProperty("os.arch")) ? 0x10000 : 0x4000;
  /// For the buffer, the offset and the length. A multiple of the usual sector sizes.
  private static final int ALIGNMENT = 4096;
  private static final int BYTES_MAX = 1 << 20;
  /// `EIO`, `ENODATA`, `EBADMSG`, `EILSEQ` and `EUCLEAN`: the medium has failed, or a checksum of the file system.
  private static final Set<Integer> DEVICE_ERRORS = Set.of(5, 61, 74, 84, 117);

  private DirectRead() {}

  /// As [dev.kvorum.env.DiskFile#read], or [#REFUSED].
  ///
  /// @param fd has the flag only during the call
  static int read(int fd, ByteBuffer dst, long position) throws IOException {
    int flags = Posix.call("fcntl", fd, F_GETFL);
    if (flags < 0 || !dst.hasRemaining() || Posix.call("fcntl", fd, F_SETFL, flags | O_DIRECT) < 0) {
      return REFUSED;
    }
    try (Arena arena = Arena.ofConfined()) {
      int skipped = (int) (position % ALIGNMENT);
      int wanted = Math.min(dst.remaining(), BYTES_MAX);
      MemorySegment blocks = arena.allocate(Math.ceilDiv(skipped + wanted, ALIGNMENT) * (long) ALIGNMENT, ALIGNMENT);
      int result = Posix.call("pread", fd, blocks.address(), blocks.byteSize(), position - skipped);
      if (DEVICE_ERRORS.contains(-result)) {
        throw new IOException("input/output error (errno " + -result + ")");
      }
      if (result <= skipped) {
        return REFUSED; // also at the end of the file, which an ordinary read confirms
      }
      int count = Math.min(wanted, result - skipped);
      dst.put(blocks.asSlice(skipped, count).asByteBuffer());
      return count;
    } finally {
      Posix.call("fcntl", fd, F_SETFL, flags);
    }
  }
}
