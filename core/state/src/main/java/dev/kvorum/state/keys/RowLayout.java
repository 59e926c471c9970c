package dev.kvorum.state.keys;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;

/// How many bytes each number of a leaf's rows takes: as many as the largest of the leaf needs, none when all are zero.
///
/// A row says of one key where its text ends, what its newest revision is, and on which lease it hangs. Where a single
/// older revision is known, it says that one, too: so it is with a key that was put twice, or put and deleted, and a
/// [RevisionLog] of its own would take ten times as much.
/// ```
///  end │ main │ sub │ age = main - created │ changes = |version| - 1 │ older known │ lease │ before │ its sub
///   1     4      0     0                      0                         0             0       0        0      put once
///   1     4      0     4                      1                         0             0       0        0      … put again, and compacted
///   1     4      0     4                      1                         1             0       4        0      … put again
/// ```
/// `before` is how far the older revision lies below `main`, shifted left by one; the last bit marks a tombstone.
/// The lengths of the newest value and of the older one follow. A deleted key's row has room for a second older
/// revision (`first`), so that a deletion, which is never refused, does not multiply a key's memory.
///
/// A number is read as eight bytes and masked, so rows have eight bytes of room behind the last. Immutable; those of one
/// index with the same widths are the same object ([Catalogue]).
final class RowLayout {
  static final int FIELDS = 14;

  /// Behind the last row, so that its numbers can be read like all others.
  static final int ROOM = Long.BYTES;

  private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final int WIDTH_BITS = 4;
  private static final int END = 0;
  private static final int MAIN = 1;
  private static final int SUB = 2;
  private static final int AGE = 3;
  private static final int CHANGES = 4;
  private static final int OLDER = 5;
  private static final int LEASE = 6;
  private static final int BEFORE = 7;
  private static final int BEFORE_SUB = 8;
  private static final int BYTES = 9;
  private static final int BEFORE_BYTES = 10;
  private static final int FIRST = 11;
  private static final int FIRST_SUB = 12;
  private static final int FIRST_BYTES = 13;

  /// Four bits for each field's width, the first lowest.
  final long widths;

  final int stride;
  private final int mainAt;
  private final int subAt;
  private final int ageAt;
  private final int changesAt;
  private final int olderAt;
  private final int leaseAt;
  private final int beforeAt;
  private final int beforeSubAt;
  private final int bytesAt;
  private final int beforeBytesAt;
  private final int firstAt;
  private final int firstSubAt;
  private final int firstBytesAt;
  private final long endMask;
  private final long mainMask;
  private final long subMask;
  private final long ageMask;
  private final long changesMask;
  private final long olderMask;
  private final long leaseMask;
  private final long beforeMask;
  private final long beforeSubMask;
  private final long bytesMask;
  private final long beforeBytesMask;
  private final long firstMask;
  private final long firstSubMask;
  private final long firstBytesMask;

  private RowLayout(long widths) {
    this.widths = widths;
    this.mainAt = width(widths, END);
    this.subAt = mainAt + width(widths, MAIN);
    this.ageAt = subAt + width(widths, SUB);
    this.changesAt = ageAt + width(widths, AGE);
    this.olderAt = changesAt + width(widths, CHANGES);
    this.leaseAt = olderAt + width(widths, OLDER);
    this.beforeAt = leaseAt + width(widths, LEASE);
    this.beforeSubAt = beforeAt + width(widths, BEFORE);
    this.bytesAt = beforeSubAt + width(widths, BEFORE_SUB);
    this.beforeBytesAt = bytesAt + width(widths, BYTES);
    this.firstAt = beforeBytesAt + width(widths, BEFORE_BYTES);
    this.firstSubAt = firstAt + width(widths, FIRST);
    this.firstBytesAt = firstSubAt + width(widths, FIRST_SUB);
    this.stride = firstBytesAt + width(widths, FIRST_BYTES);
    this.endMask = mask(width(widths, END));
    this.mainMask = mask(width(widths, MAIN));
    this.subMask = mask(width(widths, SUB));
    this.ageMask = mask(width(widths, AGE));
    this.changesMask = mask(width(widths, CHANGES));
    this.olderMask = mask(width(widths, OLDER));
    this.leaseMask = mask(width(widths, LEASE));
    this.beforeMask = mask(width(widths, BEFORE));
    this.beforeSubMask = mask(width(widths, BEFORE_SUB));
    this.bytesMask = mask(width(widths, BYTES));
    this.beforeBytesMask = mask(width(widths, BEFORE_BYTES));
    this.firstMask = mask(width(widths, FIRST));
    this.firstSubMask = mask(width(widths, FIRST_SUB));
    this.firstBytesMask = mask(width(widths, FIRST_BYTES));
  }

  private static int width(long widths, int field) {
    return (int) (widths >>> field * WIDTH_BITS) & 0xf;
  }

  private static long mask(int width) {
    return width == 0 ? 0 : -1L >>> Long.SIZE - Byte.SIZE * width;
  }

  /// The widths needed for one number of field `field`.
  private static long widthOf(int field, long value) {
    return (long) ((Long.SIZE - Long.numberOfLeadingZeros(value) + Byte.SIZE - 1) / Byte.SIZE) << field * WIDTH_BITS;
  }

  /// The widths that a row of these contents needs.
  static long widthsFor(long end, KeyEntry entry) {
    long widths =
        widthOf(END, end)
            | widthOf(MAIN, entry.main())
            | widthOf(SUB, entry.sub())
            | widthOf(AGE, entry.main() - entry.created())
            | widthOf(CHANGES, Math.abs(entry.version()) - 1)
            | widthOf(OLDER, entry.last())
            | widthOf(LEASE, entry.lease())
            | widthOf(BYTES, entry.valueBytes());
    if (entry.last() == 0 || entry.hasOwnLog()) {
      return widths;
    }
    int before = entry.last() - 1;
    widths |= widthOf(BEFORE, entry.distanceAt(before)) | widthOf(BEFORE_SUB, entry.subAt(before))
        | widthOf(BEFORE_BYTES, entry.valueBytesAt(before));
    return before == 0
        ? widths
        : widths | widthOf(FIRST, entry.distanceAt(0)) | widthOf(FIRST_SUB, entry.subAt(0))
            | widthOf(FIRST_BYTES, entry.valueBytesAt(0));
  }

  /// Widths enough for both.
  static long wider(long a, long b) {
    long wider = 0;
    for (int field = 0; field < FIELDS; field++) {
      wider |= (long) Math.max(width(a, field), width(b, field)) << field * WIDTH_BITS;
    }
    return wider;
  }

  byte[] rows(int count) {
    return new byte[count * stride + ROOM];
  }

  boolean fits(long end, KeyEntry entry) {
    return (end & ~endMask) == 0
        && (entry.main() & ~mainMask) == 0
        && (entry.sub() & ~subMask) == 0
        && (entry.main() - entry.created() & ~ageMask) == 0
        && (Math.abs(entry.version()) - 1 & ~changesMask) == 0
        && (entry.last() & ~olderMask) == 0
        && (entry.lease() & ~leaseMask) == 0
        && (entry.valueBytes() & ~bytesMask) == 0
        && (entry.last() == 0 || entry.hasOwnLog() || fitsOlder(entry));
  }

  private boolean fitsOlder(KeyEntry entry) {
    int before = entry.last() - 1;
    return (entry.distanceAt(before) & ~beforeMask) == 0
        && (entry.subAt(before) & ~beforeSubMask) == 0
        && (entry.valueBytesAt(before) & ~beforeBytesMask) == 0
        && (before == 0 || fitsFirst(entry));
  }

  private boolean fitsFirst(KeyEntry entry) {
    return (entry.distanceAt(0) & ~firstMask) == 0
        && (entry.subAt(0) & ~firstSubMask) == 0
        && (entry.valueBytesAt(0) & ~firstBytesMask) == 0;
  }

  boolean fitsEnd(long end) {
    return (end & ~endMask) == 0;
  }

  int end(byte[] rows, int row) {
    return (int) ((long) LONG.get(rows, row * stride) & endMask);
  }

  long main(byte[] rows, int row) {
    return (long) LONG.get(rows, row * stride + mainAt) & mainMask;
  }

  int sub(byte[] rows, int row) {
    return (int) ((long) LONG.get(rows, row * stride + subAt) & subMask);
  }

  long age(byte[] rows, int row) {
    return (long) LONG.get(rows, row * stride + ageAt) & ageMask;
  }

  long changes(byte[] rows, int row) {
    return (long) LONG.get(rows, row * stride + changesAt) & changesMask;
  }

  int older(byte[] rows, int row) {
    return (int) ((long) LONG.get(rows, row * stride + olderAt) & olderMask);
  }

  int lease(byte[] rows, int row) {
    return (int) ((long) LONG.get(rows, row * stride + leaseAt) & leaseMask);
  }

  int valueBytes(byte[] rows, int row) {
    return (int) ((long) LONG.get(rows, row * stride + bytesAt) & bytesMask);
  }

  /// The one or two older revisions of a row that has no log of its own.
  ///
  /// @param created the newest revision's
  /// @param version the newest revision's, never negative
  RevisionLog olderRevisions(byte[] rows, int row, long created, long version) {
    int at = row * stride;
    int count = older(rows, row);
    long main = main(rows, row);
    long before = read(rows, at + beforeAt, beforeMask);
    long first = count == 1 ? before : read(rows, at + firstAt, firstMask);
    // the create revision of a deleted key is never read
    RevisionArray log =
        (first & 1) != 0 ? new RevisionArray(0, 1, count) : new RevisionArray(created, version - count, count);
    if (count == 2) {
      log.set(
          0, main - (first >>> 1), (int) read(rows, at + firstSubAt, firstSubMask), (first & 1) != 0,
          (int) read(rows, at + firstBytesAt, firstBytesMask));
    }
    log.set(
        count - 1, main - (before >>> 1), (int) read(rows, at + beforeSubAt, beforeSubMask), (before & 1) != 0,
        (int) read(rows, at + beforeBytesAt, beforeBytesMask));
    return log;
  }

  private static long read(byte[] rows, int at, long mask) {
    return (long) LONG.get(rows, at) & mask;
  }

  void end(byte[] rows, int row, int end) {
    write(rows, row * stride, endMask, end);
  }

  /// All but the end.
  void write(byte[] rows, int row, KeyEntry entry) {
    int at = row * stride;
    write(rows, at + mainAt, mainMask, entry.main());
    write(rows, at + subAt, subMask, entry.sub());
    write(rows, at + ageAt, ageMask, entry.main() - entry.created());
    write(rows, at + changesAt, changesMask, Math.abs(entry.version()) - 1);
    write(rows, at + olderAt, olderMask, entry.last());
    write(rows, at + leaseAt, leaseMask, entry.lease());
    write(rows, at + bytesAt, bytesMask, entry.valueBytes());
    if (entry.last() == 0 || entry.hasOwnLog()) {
      return;
    }
    int before = entry.last() - 1;
    write(rows, at + beforeAt, beforeMask, entry.distanceAt(before));
    write(rows, at + beforeSubAt, beforeSubMask, entry.subAt(before));
    write(rows, at + beforeBytesAt, beforeBytesMask, entry.valueBytesAt(before));
    if (before > 0) {
      write(rows, at + firstAt, firstMask, entry.distanceAt(0));
      write(rows, at + firstSubAt, firstSubMask, entry.subAt(0));
      write(rows, at + firstBytesAt, firstBytesMask, entry.valueBytesAt(0));
    }
  }

  private static void write(byte[] rows, int at, long mask, long value) {
    LONG.set(rows, at, (long) LONG.get(rows, at) & ~mask | value);
  }

  /// The layouts of one index. Its owner's.
  static final class Catalogue {
    private final Map<Long, RowLayout> byWidths = new HashMap<>();

    RowLayout of(long widths) {
      return byWidths.computeIfAbsent(widths, RowLayout::new);
    }
  }
}
