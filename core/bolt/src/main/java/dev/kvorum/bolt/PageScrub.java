package dev.kvorum.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;

/// One pass over the pages in use, in steps between commits. It holds no transaction between two steps. Damage goes to
/// the [Checksums.Listener]. Owned by the writer.
public final class PageScrub {
  private ByteBuffer buffer = ByteBuffer.allocate(0);

  /// 0 before the meta pages, -1 at the end.
  private long nextId;

  public boolean isDone() {
    return nextId < 0;
  }

  /// Verifies at most `bytesMax` bytes, but at least one page. Returns the bytes read.
  ///
  /// @param bolt may be another file than in the step before
  public long step(Bolt bolt, int bytesMax) throws IOException {
    Checksums checksums = bolt.checksums();
    if (checksums == null) {
      nextId = -1;
      return 0;
    }
    try (ReadTx tx = bolt.beginRead()) {
      long fileBytes = bolt.file().size();
      if (fileBytes < tx.sizeBytes()) {
        checksums.report(checksums.damage(fileBytes, "file ends before its last page"));
        nextId = -1;
        return 0;
      }
      if (nextId == 0 && !tx.meta().equals(MetaPages.read(bolt.file()).newest())) {
        checksums.report(checksums.damagedMetaPage(tx.id() % 2));
      }
      long pagesMax = Math.clamp(bytesMax / bolt.pageSize(), 1, tx.meta().pageCount());
      return (long) verify(tx, checksums, (int) pagesMax) * bolt.pageSize();
    }
  }

  private int verify(ReadTx tx, Checksums checksums, int pagesMax) throws IOException {
    if (buffer.capacity() < pagesMax * tx.bolt().pageSize()) {
      buffer = ByteBuffer.allocate(pagesMax * tx.bolt().pageSize());
    }
    ChecksumTable table = checksums.table();
    int done = 0;
    nextId = table.used().next(nextId);
    while (nextId >= 0 && done < pagesMax) {
      int count = table.readRun(tx.bolt().file(), nextId, buffer, pagesMax - done);
      for (int i = 0; i < count; i++) {
        if (table.checksum(buffer, i) != table.get(nextId + i)) {
          checksums.report(checksums.mismatch(tx.pages(), nextId + i));
        }
      }
      done += count;
      nextId = table.used().next(nextId + count);
    }
    return done;
  }
}
