package dev.kvorum.bolt;

import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.DeviceView;
import java.io.IOException;
import java.nio.ByteBuffer;

/// One pass over the pages in use, in steps between commits. It holds no transaction between two steps. It reads the
/// device. Changed pages go to the [Checksums.Listener]. Owned by the writer.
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
  /// @throws CorruptionException if the device cannot read a page in use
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
      if (nextId == 0 && !tx.meta().equals(MetaPages.read(new DeviceView(bolt.file())).newest())) {
        checksums.report(checksums.damagedMetaPage(tx.id() % 2));
      }
      long pagesMax = Math.clamp(bytesMax / bolt.pageSize(), 1, tx.meta().pageCount());
      return (long) verify(tx, checksums, (int) pagesMax) * bolt.pageSize();
    }
  }

  /// Makes one read, which includes the free pages between pages in use. A read for each run of pages would take up to
  /// 1,000 operations of the device per second.
  private int verify(ReadTx tx, Checksums checksums, int pagesMax) throws IOException {
    PageSet used = checksums.table().used();
    long first = used.next(nextId);
    if (first < 0) {
      nextId = -1;
      return 0;
    }
    int count = pagesMax;
    while (!used.contains(first + count - 1)) {
      count--;
    }
    try {
      verifyRange(tx, checksums, first, count);
    } catch (CorruptionException unreadable) { // harmless in a free page
      for (long id = first; id >= 0 && id < first + count; id = used.next(id + 1)) {
        verifyRange(tx, checksums, id, 1);
      }
    }
    nextId = used.next(first + count);
    return count;
  }

  private void verifyRange(ReadTx tx, Checksums checksums, long first, int count) throws IOException {
    int pageSize = tx.bolt().pageSize();
    if (buffer.capacity() < count * pageSize) {
      buffer = ByteBuffer.allocate(count * pageSize);
    }
    try {
      new DeviceView(tx.bolt().file()).readFully(buffer.clear().limit(count * pageSize), first * pageSize);
    } catch (CorruptionException e) {
      throw checksums.damage(e.offset(), e.what()); // the open file may have had a temporary name
    }
    ChecksumTable table = checksums.table();
    for (int i = 0; i < count; i++) {
      if (table.used().contains(first + i) && table.checksum(buffer, i) != table.get(first + i)) {
        checksums.report(checksums.mismatch(tx.pages(), first + i));
      }
    }
  }
}
