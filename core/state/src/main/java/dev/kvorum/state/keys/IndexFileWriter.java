package dev.kvorum.state.keys;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntToLongFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Writes one immutable view of the key index to the [IndexFile], in steps, under a temporary name until it is whole.
///
/// The apply loop creates it without I/O ([KvStore#saveIndex]). From then on one other loop owns it.
public final class IndexFileWriter implements AutoCloseable {
  private final IndexFile target;
  private final long revision;
  private final long compactRevision;
  private final CRC32C checksum = new CRC32C();
  private final byte[] block = new byte[IndexFile.BLOCK_BYTES + Integer.BYTES];
  /// Null once it is cancelled or closed, or the file is whole.
  private volatile @Nullable Source source;
  private @Nullable DiskFile file;
  private byte[] previousKey = new byte[0];
  private int filled;
  private long position = IndexFile.BODY_AT;
  private long bodyBytes;
  private long keyCount;

  private record Source(IndexView.Walk walk, IntToLongFunction leaseIds) {}

  IndexFileWriter(IndexFile target, IndexView index, IntToLongFunction leaseIds, long revision, long compactRevision) {
    this.target = target;
    this.source = new Source(index.walk(KeyRange.from(Bytes.EMPTY)), leaseIds);
    this.revision = revision;
    this.compactRevision = compactRevision;
  }

  /// Lets go of the view. Any thread.
  void cancel() {
    source = null;
  }

  /// Whether the only call left is [#close].
  public boolean hasEnded() {
    return source == null;
  }

  /// Writes about `bytes` more. After a failure the only call left is [#close]; the previous file is unchanged.
  ///
  /// @param sync whether to sync what was written, so that a sync of the WAL never waits for more than one step
  /// @return the header once the file is in place; null while there is more to write, and after a cancellation
  public IndexFile.@Nullable Header step(long bytes, boolean sync) throws IOException {
    Source from = source;
    if (from == null) {
      return null;
    }
    long end = bodyBytes + filled + bytes;
    boolean more = true;
    while (more && bodyBytes + filled < end) {
      more = from.walk().next();
      if (more) {
        writeKey(from.walk().key(), from.walk().entry(), from.leaseIds());
      }
    }
    IndexFile.Header header = more ? null : writeHeader();
    if (sync) {
      file().sync();
    }
    if (header != null) {
      source = null;
      file().close();
      file = null;
      target.disk().rename(target.temporary(), target.path());
    }
    return header;
  }

  private IndexFile.Header writeHeader() throws IOException {
    if (filled > 0) {
      endBlock();
    }
    IndexFile.Header header =
        new IndexFile.Header(revision, compactRevision, keyCount, bodyBytes, (int) checksum.getValue());
    file().write(new ByteBuffer[] {header.encode(), ByteBuffer.allocate(Long.BYTES)}, 0);
    return header;
  }

  private void writeKey(byte[] key, KeyEntry entry, IntToLongFunction leaseIds) throws IOException {
    int shared = Math.max(0, Arrays.mismatch(previousKey, key));
    writeNumber(shared);
    writeNumber((long) key.length - shared);
    for (int i = shared; i < key.length; i++) {
      writeByte(key[i]);
    }
    writeNumber(entry.lease() == 0 ? 0 : leaseIds.applyAsLong(entry.lease()));
    writeNumber(entry.last());
    writeNumber(entry.createdAt(0));
    writeNumber(entry.versionAt(0));
    long previousMain = entry.createdAt(0);
    for (int at = 0; at <= entry.last(); at++) {
      writeNumber((entry.mainAt(at) - previousMain) << 1 | (entry.isTombstone(at) ? 1 : 0));
      writeNumber(entry.subAt(at));
      writeNumber(entry.valueBytesAt(at));
      previousMain = entry.mainAt(at);
    }
    previousKey = key;
    keyCount++;
  }

  private void writeNumber(long number) throws IOException {
    long rest = number;
    while ((rest & ~0x7fL) != 0) {
      writeByte((byte) (rest | 0x80));
      rest >>>= 7;
    }
    writeByte((byte) rest);
  }

  private void writeByte(byte value) throws IOException {
    block[filled++] = value;
    if (filled == IndexFile.BLOCK_BYTES) {
      endBlock();
    }
  }

  private void endBlock() throws IOException {
    checksum.update(block, 0, filled);
    int length = filled + Integer.BYTES;
    file().write(ByteBuffer.wrap(block, 0, length).putInt(filled, (int) checksum.getValue()), position);
    position += length;
    bodyBytes += filled;
    filled = 0;
  }

  private DiskFile file() throws IOException {
    if (file == null) {
      target.disk().delete(target.temporary());
      file = target.disk().open(target.temporary(), Disk.OpenMode.CREATE_NEW);
    }
    return file;
  }

  /// Removes the temporary file, if there is one.
  @Override
  public void close() throws IOException {
    source = null;
    if (file != null) {
      file.close();
      file = null;
    }
    target.disk().delete(target.temporary());
  }
}
