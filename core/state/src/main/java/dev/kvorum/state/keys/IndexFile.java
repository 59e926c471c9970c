package dev.kvorum.state.keys;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.state.backend.Backend;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// The key index at one revision, saved so that a start need not build it again. It is a cache of the db (ADR 13).
///
/// ```
///  header   magic and version │ revision │ compact revision │ keys │ body length │ body CRC │ header CRC     48 bytes
///  stamp    of the db that the file belongs to; 0 for none                                                    8 bytes
///  body     blocks of 64 KiB, each followed by the CRC-32C of all blocks so far; the last block may be shorter
/// ```
/// The blocks hold the keys in order. Each number is a varint:
/// ```
///  bytes shared with the previous key │ length of the rest │ the rest │ lease ID │ older revisions │ created │ version
///  for each revision, oldest first:   (main - previous main) << 1 | tombstone │ sub │ length of the value
/// ```
/// `created` and `version` belong to the oldest revision, the lease to the newest.
public record IndexFile(Disk disk, Path path) {
  static final int STAMP_AT = 48;
  static final int BODY_AT = STAMP_AT + Long.BYTES;
  static final int BLOCK_BYTES = 64 << 10;

  /// `KVINDEX` and the version of the format.
  private static final long MAGIC = 0x4b56494e44455802L;

  /// @param revision the file has no revision above it
  /// @param compactRevision of the last compaction that was finished; -1 for none
  /// @param bodyBytes without the checksums of the blocks
  public record Header(long revision, long compactRevision, long keyCount, long bodyBytes, int bodyChecksum) {
    ByteBuffer encode() {
      ByteBuffer bytes = ByteBuffer.allocate(STAMP_AT);
      bytes.putLong(MAGIC).putLong(revision).putLong(compactRevision).putLong(keyCount).putLong(bodyBytes);
      bytes.putInt(bodyChecksum);
      CRC32C checksum = new CRC32C();
      checksum.update(bytes.array(), 0, bytes.position());
      return bytes.putInt((int) checksum.getValue()).flip();
    }

    static Header read(DiskFile file) throws IOException {
      ByteBuffer bytes = ByteBuffer.allocate(STAMP_AT);
      file.readFully(bytes, 0);
      bytes.position(Long.BYTES);
      Header header = new Header(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getInt());
      boolean isInRange = header.revision >= 0 && header.revision < Long.MAX_VALUE && header.bodyBytes >= 0;
      if (!header.encode().equals(bytes.rewind()) || !isInRange) {
        throw new CorruptionException(file.path(), 0, "the header is damaged or has another version");
      }
      if (header.bodyBytes > file.size()) {
        throw new CorruptionException(file.path(), file.size(), "the file is truncated");
      }
      return header;
    }
  }

  Path temporary() {
    return path.resolveSibling(path.getFileName() + ".tmp");
  }

  /// Records that the file belongs to the db, so that the next start need not verify it. On the backend loop. The stamp
  /// holds for as long as the db's [Backend#lineage]. Without a lineage, any later write to the db makes it invalid.
  ///
  /// @param header of a file that was written from this db or verified against it, and whose revisions are committed; a
  ///     file with another header is left alone
  public void stamp(Header header, Backend backend) throws IOException {
    try (DiskFile file = disk.open(path, Disk.OpenMode.WRITE)) {
      if (Header.read(file).equals(header)) {
        file.write(ByteBuffer.allocate(Long.BYTES).putLong(0, stampOf(header, backend)), STAMP_AT);
      }
    }
  }

  boolean isStamped(DiskFile file, Header header, Backend backend) throws IOException {
    ByteBuffer stamp = ByteBuffer.allocate(Long.BYTES);
    file.readFully(stamp, STAMP_AT);
    return stamp.getLong(0) != 0 && stamp.getLong(0) == stampOf(header, backend);
  }

  /// @return 0 when the disk cannot tell whether a file has changed
  private long stampOf(Header header, Backend backend) throws IOException {
    long db = backend.lineage();
    if (db == 0) {
      long changeStamp = disk.changeStamp(backend.file());
      if (changeStamp == 0) {
        return 0;
      }
      db = RecordDigest.mix(RecordDigest.mix(0, changeStamp), backend.lastTransaction());
    }
    return RecordDigest.mix(RecordDigest.mix(db, header.revision()), header.bodyChecksum());
  }
}
