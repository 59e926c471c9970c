package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Digests;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.NativeText;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.util.Arrays;

/// The snapshot file of `cluster restore`.
///
/// @param databaseBytes without the checksum at the end of the file
/// @param sha256 of these bytes
record SnapshotSource(String name, long databaseBytes, Bytes sha256) {
  /// Below what a member accepts with the lowest `--max-request-bytes`.
  private static final int PART_BYTES = 448 << 10;
  private static final int CHECKSUM_BYTES = 32;

  /// @throws ToolException if the file is unreadable or damaged
  static SnapshotSource read(String name, boolean isTrusted) throws ToolException {
    try (InputStream in = Files.newInputStream(NativeText.path(name))) {
      long size = Files.size(NativeText.path(name));
      if (!Files.isRegularFile(NativeText.path(name)) || size <= CHECKSUM_BYTES) {
        throw new ToolException(ExitStatus.ERROR, name + " is not a snapshot file");
      } else if (!SnapshotChecksum.isPresent(size) && !isTrusted) {
        throw new ToolException(
            ExitStatus.ERROR,
            name + " has no sha256 checksum: it is incomplete, or not a snapshot. A member's own db file needs"
                + " --skip-hash-check");
      }
      long databaseBytes = SnapshotChecksum.isPresent(size) ? size - CHECKSUM_BYTES : size;
      MessageDigest digest = Digests.sha256();
      for (long left = databaseBytes; left > 0; left -= PART_BYTES) {
        digest.update(in.readNBytes((int) Math.min(left, PART_BYTES)));
      }
      byte[] sha256 = digest.digest();
      if (!isTrusted && !Arrays.equals(sha256, in.readAllBytes())) {
        throw new ToolException(ExitStatus.ERROR, name + " is damaged: its sha256 checksum does not match");
      }
      return new SnapshotSource(name, databaseBytes, Bytes.wrap(sha256));
    } catch (IOException e) {
      throw new ToolException(ExitStatus.ERROR, "read " + name + ": " + FailureReason.of(e));
    }
  }

  byte[] partAt(long offset) throws ToolException {
    try (InputStream in = Files.newInputStream(NativeText.path(name))) {
      in.skipNBytes(offset);
      byte[] part = in.readNBytes((int) Math.min(databaseBytes - offset, PART_BYTES));
      if (part.length == 0) {
        throw new EOFException("the file has become shorter");
      }
      return part;
    } catch (IOException e) {
      throw new ToolException(ExitStatus.ERROR, "read " + name + ": " + FailureReason.of(e));
    }
  }
}
