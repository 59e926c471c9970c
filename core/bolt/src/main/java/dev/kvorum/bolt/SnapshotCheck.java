package dev.kvorum.bolt;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// Verifies the bytes of a [SnapshotReader], at the sender and at the receiver. Created by the writer, and then used by
/// one thread at a time.
public final class SnapshotCheck {
  static final String MISMATCH = "the received database does not match the checksum of its sender";

  private final Checksums checksums;
  private final Pages pages;
  private final PageSet used;
  private final PageDigest digest;
  private final CRC32C crc = new CRC32C();
  private long position;

  /// @param newest must read the last committed state
  public SnapshotCheck(Checksums checksums, ReadTx newest) {
    this.checksums = checksums;
    this.pages = newest.pages();
    this.used = checksums.table().used().copy();
    this.digest = checksums.table().digest();
  }

  /// What the receiver gives to [#verifyCopy].
  public String digest() {
    return digest.text();
  }

  /// Consumes the next bytes of the snapshot.
  ///
  /// @throws CorruptionException if they complete a damaged page, or the database is known to be damaged
  public void verifyNext(ByteBuffer bytes) throws CorruptionException {
    while (bytes.hasRemaining()) {
      long id = position / pages.pageSize;
      int length = (int) Math.min(bytes.remaining(), (id + 1) * pages.pageSize - position);
      crc.update(bytes.slice(bytes.position(), length));
      bytes.position(bytes.position() + length);
      position += length;
      if (position % pages.pageSize == 0) {
        if (used.contains(id) && (int) crc.getValue() != checksums.table().get(id)) {
          checksums.report(checksums.mismatch(pages, id));
        }
        crc.reset();
      }
    }
    checksums.requireUndamaged();
  }

  /// @return what [Checksums#identity] will be when `copy` is opened
  /// @throws CorruptionException unless `copy` holds the snapshot that has this [#digest]
  public static String verifyCopy(Disk disk, Path copy, String digest, ChecksumOptions.Content content)
      throws IOException {
    try (Bolt bolt = Bolt.open(disk, copy, BoltOptions.reading()); ReadTx tx = bolt.beginRead()) {
      if (MetaPages.read(bolt.file()).older() == null
          || !ChecksumTable.read(bolt.file(), tx.pages(), tx.meta()).digest().text().equals(digest)) {
        throw new CorruptionException(copy, 0, MISMATCH);
      }
      return identity(bolt.versionOf(tx.meta(), content), tx.meta().txid(), tx.meta().root());
    }
  }

  static String identity(long version, long txid, long root) {
    return "%016x-%x-%x-".formatted(version, txid, root);
  }
}
