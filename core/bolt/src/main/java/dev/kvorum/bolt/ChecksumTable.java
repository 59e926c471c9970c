package dev.kvorum.bolt;

import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// The CRC-32C of each physical page in use, in memory.
///
/// Owned by the writer. Any thread may call `matches` for a page of a state that it holds open, because the entry of
/// such a page does not change.
final class ChecksumTable {
  private static final int CHUNK_PAGES = 4096;
  private static final int READ_BYTES = 256 << 10;
  private static final ThreadLocal<byte[]> SCRATCH = ThreadLocal.withInitial(() -> new byte[4096]);

  private final int pageSize;
  private final PageSet used = new PageSet();
  private volatile int[][] chunks = new int[0][];
  private PageDigest digest = PageDigest.EMPTY;

  private ChecksumTable(int pageSize) {
    this.pageSize = pageSize;
  }

  static ChecksumTable empty(int pageSize) {
    return new ChecksumTable(pageSize);
  }

  /// Reads all pages that the state `meta` uses. It reads them during the walk that finds them, because a second pass
  /// over a large file would find nothing in the cache.
  static ChecksumTable read(DiskFile file, Pages pages, Meta meta) throws IOException {
    ChecksumTable table = empty(pages.pageSize);
    RunReader reader = table.new RunReader(file, pages.pageCount);
    try {
      PageWalk.used(pages, meta, reader);
      reader.read();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return table;
  }

  /// Adds pages to the table, with one read for adjacent ones.
  private final class RunReader implements PageWalk.Visitor {
    private final DiskFile file;
    private final ByteBuffer buffer;
    private long firstId;
    private int count;

    RunReader(DiskFile file, long pageCount) {
      this.file = file;
      this.buffer = ByteBuffer.allocate((int) Math.min(READ_BYTES, pageCount * pageSize));
    }

    @Override
    public void page(long id, int span) {
      for (long next = id; next < id + span; next++) {
        if (next != firstId + count || count * pageSize == buffer.capacity()) {
          read();
          firstId = next;
        }
        count++;
      }
    }

    void read() {
      try {
        file.readFully(buffer.clear().limit(count * pageSize), firstId * pageSize);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      add(firstId, buffer.flip());
      count = 0;
    }
  }

  /// @param pages whole pages, from index 0 to the limit
  void add(long firstId, ByteBuffer pages) {
    for (int i = 0; i < pages.limit() / pageSize; i++) {
      add(firstId + i, checksum(pages, i));
    }
  }

  void add(long id, int checksum) {
    chunkFor(id)[(int) (id % CHUNK_PAGES)] = checksum;
    digest = digest.plus(id, checksum);
    used.add(id);
  }

  /// Keeps the entry, for the readers of older states.
  void remove(long id) {
    if (used.contains(id)) {
      used.remove(id);
      digest = digest.minus(id, get(id));
    }
  }

  private int[] chunkFor(long id) {
    int index = (int) (id / CHUNK_PAGES);
    if (index >= chunks.length) {
      int[][] longer = Arrays.copyOf(chunks, index + 1);
      for (int i = chunks.length; i <= index; i++) {
        longer[i] = new int[CHUNK_PAGES];
      }
      chunks = longer;
    }
    return chunks[index];
  }

  /// 0 for a page that was never in use.
  int get(long id) {
    int[][] all = chunks;
    return id / CHUNK_PAGES < all.length ? all[(int) (id / CHUNK_PAGES)][(int) (id % CHUNK_PAGES)] : 0;
  }

  /// The checksum of the page with that index in `pages`.
  int checksum(ByteBuffer pages, int index) {
    CRC32C crc = new CRC32C();
    crc.update(pages.slice(index * pageSize, pageSize));
    return (int) crc.getValue();
  }

  boolean matches(DiskFile.Mapping map, long id) {
    byte[] scratch = SCRATCH.get();
    int length = Math.min(scratch.length, pageSize);
    CRC32C crc = new CRC32C();
    for (int done = 0; done < pageSize; done += length) {
      map.copy(id * pageSize + done, scratch, 0, length);
      crc.update(scratch, 0, length);
    }
    return (int) crc.getValue() == get(id);
  }

  PageSet used() {
    return used;
  }

  PageDigest digest() {
    return digest;
  }
}
