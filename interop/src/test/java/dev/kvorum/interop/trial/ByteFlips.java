package dev.kvorum.interop.trial;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/// Changes one byte that is in use in a member's files. A random offset would mostly hit a free page or preallocated
/// space. The files are parsed without the server's code, and without its locks.
final class ByteFlips {
  private static final int PAGE_HEADER_BYTES = 16;
  private static final int ELEMENT_BYTES = 16;
  private static final int BUCKET_HEADER_BYTES = 16;
  private static final int BRANCH_PAGE = 1;
  private static final int META_PAGE_SIZE_AT = 24;
  private static final int META_ROOT_AT = 32;
  private static final int META_TXID_AT = 64;
  private static final int WAL_ENTRY = 2;

  private record Span(int from, int to) {}

  private record Element(String key, Span value) {}

  private ByteFlips() {}

  /// Changes a stored revision of a key.
  static void inDatabase(Path dataDir, SplittableRandom random) {
    flip(dataDir.resolve("member/snap/db"), ByteFlips::revisions, random);
  }

  /// Changes an entry of the newest WAL segment.
  static void inWal(Path dataDir, SplittableRandom random) {
    try (Stream<Path> files = Files.list(dataDir.resolve("member/wal"))) {
      Path newest = files.filter(file -> file.toString().endsWith(".wal")).max(Path::compareTo).orElseThrow();
      flip(newest, ByteFlips::entries, random);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Chooses from the older half, because damage in the last write looks like an interrupted write. Keeps the
  /// modification time, as a faulty disk does.
  private static void flip(Path file, Function<ByteBuffer, List<Span>> parser, SplittableRandom random) {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      FileTime modified = Files.getLastModifiedTime(file);
      ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
      List<Span> spans = parser.apply(bytes);
      Span span = spans.get(random.nextInt(Math.ceilDiv(spans.size(), 2)));
      int at = random.nextInt(span.from(), span.to());
      channel.write(ByteBuffer.wrap(new byte[] {(byte) (bytes.get(at) ^ random.nextInt(1, 256))}), at);
      Files.setLastModifiedTime(file, modified);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<Span> revisions(ByteBuffer db) {
    int secondMeta = pageAt(db, 1);
    int meta = db.getLong(META_TXID_AT) > db.getLong(secondMeta + META_TXID_AT) ? 0 : secondMeta;
    List<Element> buckets = elements(db, pageAt(db, db.getLong(meta + META_ROOT_AT)));
    int bucket = buckets.stream().filter(each -> each.key().equals("key")).findAny().orElseThrow().value().from();
    long root = db.getLong(bucket); // 0 in an inline bucket
    int page = root == 0 ? bucket + BUCKET_HEADER_BYTES : pageAt(db, root);
    return elements(db, page).stream().map(Element::value).toList();
  }

  private static int pageAt(ByteBuffer db, long id) {
    return Math.toIntExact(id * db.getInt(META_PAGE_SIZE_AT));
  }

  /// The leaf elements of the tree whose root page is at the offset `page`.
  private static List<Element> elements(ByteBuffer db, int page) {
    boolean isBranch = db.getShort(page + 8) == BRANCH_PAGE;
    int count = db.getChar(page + 10);
    List<Element> elements = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int at = page + PAGE_HEADER_BYTES + i * ELEMENT_BYTES;
      if (isBranch) {
        elements.addAll(elements(db, pageAt(db, db.getLong(at + 8))));
      } else {
        int keyAt = at + db.getInt(at + 4);
        int valueAt = keyAt + db.getInt(at + 8);
        String key = new String(db.array(), keyAt, valueAt - keyAt, StandardCharsets.ISO_8859_1);
        elements.add(new Element(key, new Span(valueAt, valueAt + db.getInt(at + 12))));
      }
    }
    return elements;
  }

  /// A frame has a length of eight bytes, a record whose second byte is its type, and padding to eight bytes.
  private static List<Span> entries(ByteBuffer wal) {
    List<Span> entries = new ArrayList<>();
    int frame = 0;
    while (frame + 2 * Long.BYTES <= wal.limit() && wal.getInt(frame) > 0) {
      Span record = new Span(frame + Long.BYTES, frame + Long.BYTES + wal.getInt(frame));
      if (wal.get(record.from() + 1) == WAL_ENTRY) {
        entries.add(record);
      }
      frame = Math.ceilDiv(record.to(), Long.BYTES) * Long.BYTES;
    }
    return entries;
  }
}
