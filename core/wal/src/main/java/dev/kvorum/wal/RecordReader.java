package dev.kvorum.wal;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.ReadableFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// Reads records one by one through consecutive segments and rejects a record whose checksum does not continue the
/// chain.
///
/// What does not read may be *torn* — the last segment's tail, never acknowledged, written in part when power failed —
/// or *corrupt*. A disk writes sectors of 512 bytes whole or not at all, and what lies ahead of the tail is zero. So a
/// record that fails its checksum is torn if one of its sectors is all zeros, or if the file ends inside it; otherwise
/// it once was whole, and losing it silently would lose acknowledged writes. Frames begin on 8-byte boundaries: their
/// length field never spans two sectors and is never half written.
final class RecordReader {
  /// What [#next] found.
  enum Outcome {
    RECORD,
    /// The clean end of the last segment.
    END,
    /// The last segment goes on behind [#validOffset] with a record that was never whole.
    TORN
  }

  private static final int SECTOR_BYTES = 512;
  private static final int HEAD_BYTES = 8;
  private static final int HEAD_RECORDS = 2;

  /// Three tags, a type, a checksum and a length.
  private static final int RECORD_HEAD_BYTES_MAX = 24;

  private static final int NO_RECORD = -1;
  private static final int WINDOW_BYTES = 256 << 10;

  /// No batch of ours or etcd's comes near; beyond it an array could not hold the record.
  private static final long RECORD_BYTES_MAX = Integer.MAX_VALUE - 64;

  private List<? extends ReadableFile> files;
  private final RollingCrc crc = new RollingCrc();
  private int current;
  private long fileSize;
  private long validOffset;
  private int validCrc;

  private byte[] window = new byte[0];
  private long windowStart;
  private int windowLength;

  private long longestFrame;
  private int recordsInSegment;
  private long recordOffset;
  private int type;
  private int recordCrc;
  private int dataStart;
  private int dataEnd;

  RecordReader(List<? extends ReadableFile> files) throws IOException {
    this.files = files;
    fileSize = files.getFirst().size();
  }

  /// Continues the checksum chain in `segment` alone, and reads no record beyond `size`.
  ///
  /// @param offset 0 in the next segment, or [#validOffset] in a new opening of the current one
  void resume(ReadableFile segment, long offset, long size) {
    files = List.of(segment);
    current = 0;
    fileSize = Math.max(offset, size);
    validOffset = offset;
    if (offset == 0) {
      recordsInSegment = 0;
      windowLength = 0;
    }
  }

  /// Continues behind the segment's head, where another reader had this [#validOffset] and this [#crc].
  void skipTo(long offset, int crcThere) {
    validOffset = offset;
    validCrc = crcThere;
    crc.seed(crcThere);
    recordsInSegment = HEAD_RECORDS;
  }

  int type() {
    return type;
  }

  /// The record's data; valid until the next call of [#next].
  ProtoReader data() {
    return new ProtoReader(window, dataStart, dataEnd);
  }

  int dataLength() {
    return dataEnd - dataStart;
  }

  byte[] copyOfData() {
    return Arrays.copyOfRange(window, dataStart, dataEnd);
  }

  /// Where in the current segment the last valid record ends.
  long validOffset() {
    return validOffset;
  }

  /// Bytes of the longest valid record so far, with its frame.
  long longestFrame() {
    return longestFrame;
  }

  /// The running checksum at [#validOffset]: where a writer goes on.
  int crc() {
    return validCrc;
  }

  /// Whether the current record is the first of its segment, the second, and so on: from 0.
  int recordInSegment() {
    return recordsInSegment - 1;
  }

  ReadableFile file() {
    return files.get(current);
  }

  CorruptionException corrupt(String what) {
    return new CorruptionException(file().path(), recordOffset, what);
  }

  Outcome next() throws IOException {
    while (true) {
      recordOffset = validOffset;
      long left = fileSize - recordOffset;
      if (left > 0 && left < HEAD_BYTES) {
        return torn("wal: segment ends inside a length field");
      }
      long lengthField = left == 0 ? 0 : lengthField();
      if (lengthField != 0) {
        return record(lengthField, left - HEAD_BYTES);
      }
      if (isLastSegment()) {
        requireNoRecordBehind(left);
        requireHead();
        return Outcome.END;
      }
      requireHead();
      current++;
      fileSize = file().size();
      validOffset = 0;
      recordsInSegment = 0;
      windowLength = 0;
    }
  }

  /// A length field is never half written: one of zero with the head of a record behind it was damaged later, and that
  /// record may have been acknowledged. Anything else behind the end was never read as a record, and is overwritten.
  private void requireNoRecordBehind(long left) throws IOException {
    if (left > HEAD_BYTES && toldLength(Math.min(left - HEAD_BYTES, sectorLeft())) != NO_RECORD) {
      throw corrupt("wal: a record's length field is zero");
    }
  }

  /// A segment gets its name when its head, a checksum and the metadata, is durable. One without was damaged later.
  private void requireHead() throws CorruptionException {
    if (recordsInSegment < HEAD_RECORDS) {
      throw corrupt("wal: segment without its head");
    }
  }

  private boolean isLastSegment() {
    return current == files.size() - 1;
  }

  private long lengthField() throws IOException {
    int at = load(recordOffset, HEAD_BYTES);
    long value = 0;
    for (int i = HEAD_BYTES - 1; i >= 0; i--) {
      value = value << 8 | window[at + i] & 0xFF;
    }
    return value;
  }

  private Outcome record(long lengthField, long available) throws IOException {
    long length = lengthField & (1L << 56) - 1;
    int padding = (int) (8 - length % 8) % 8;
    int top = (int) (lengthField >>> 56);
    if (length == 0 || length > RECORD_BYTES_MAX || top != (padding == 0 ? 0 : 0x80 | padding)) {
      throw corrupt("wal: impossible record length field 0x" + SegmentName.hex(lengthField));
    }
    if (length + padding > available) {
      requireAgreedLength((int) length);
      return torn("wal: segment ends inside a record of " + length + " bytes");
    }
    int start = load(recordOffset + HEAD_BYTES, (int) length + padding);
    if (!parse(start, start + (int) length)) {
      return tornIfSectorIsZero(start, (int) length, padding, "wal: malformed record");
    }
    if (type == RecordType.CRC) {
      followChain();
    } else {
      crc.update(window, dataStart, dataEnd - dataStart);
      if (crc.value() != recordCrc) {
        return tornIfSectorIsZero(start, (int) length, padding, "walpb: crc mismatch");
      }
    }
    validOffset = recordOffset + HEAD_BYTES + length + padding;
    validCrc = crc.value();
    recordsInSegment++;
    longestFrame = Math.max(longestFrame, validOffset - recordOffset);
    return Outcome.RECORD;
  }

  /// A crc record repeats the checksum so far, so that reading may begin at any segment.
  private void followChain() throws CorruptionException {
    int soFar = crc.value();
    if (soFar != 0 && soFar != recordCrc) {
      throw corrupt("walpb: crc mismatch");
    }
    crc.seed(recordCrc);
  }

  private boolean parse(int start, int end) {
    type = 0;
    recordCrc = 0;
    dataStart = start;
    dataEnd = start;
    ProtoReader in = new ProtoReader(window, start, end);
    try {
      for (int field = in.next(); field != 0; field = in.next()) {
        switch (field) {
          case Pb.WalRecord.TYPE -> type = (int) Math.clamp(in.number(), -1, Integer.MAX_VALUE);
          case Pb.WalRecord.CRC -> recordCrc = in.enumNumber();
          case Pb.WalRecord.DATA -> {
            int outer = in.enter();
            dataStart = in.position();
            dataEnd = in.limit();
            in.leave(outer);
          }
          default -> in.skip();
        }
      }
      return true;
    } catch (WireFormatException notARecord) {
      return false;
    }
  }

  /// For a record that may be torn: if what there is of it tells another length than its frame, then the frame's length
  /// was damaged later, and what follows may have been acknowledged.
  /// A header that reaches into the next sector can be torn itself, so it counts only if its record is whole.
  private void requireAgreedLength(int length) throws IOException {
    long available = fileSize - recordOffset - HEAD_BYTES;
    long told = toldLength(available);
    if (told > 0 && told != length) {
      boolean isHeaderInSector = toldLength(Math.min(available, sectorLeft())) > 0;
      if (isHeaderInSector || (told <= Math.min(available, RECORD_BYTES_MAX) && isWhole((int) told))) {
        throw corrupt("wal: record length field disagrees with its record");
      }
    }
  }

  private boolean isWhole(int length) throws IOException {
    int start = load(recordOffset + HEAD_BYTES, length);
    if (!parse(start, start + length)) {
      return false;
    }
    crc.seed(validCrc);
    crc.update(window, dataStart, dataEnd - dataStart);
    return crc.value() == recordCrc;
  }

  /// The bytes that follow the length field in its sector. They were written together with it.
  private long sectorLeft() {
    return SECTOR_BYTES - HEAD_BYTES - recordOffset % SECTOR_BYTES;
  }

  /// The record length according to the first `available` bytes of the record's own header; 0 if the header is
  /// incomplete, and [#NO_RECORD] if the bytes are no header.
  private long toldLength(long available) throws IOException {
    int headMax = (int) Math.min(available, RECORD_HEAD_BYTES_MAX);
    int at = load(recordOffset + HEAD_BYTES, headMax);
    int end = at + headMax;
    int[] position = {at};
    if (!skipVarintField(position, end, RecordCodec.TYPE_TAG) || !skipVarintField(position, end, RecordCodec.CRC_TAG)) {
      return NO_RECORD;
    }
    if (position[0] == end || window[position[0]] != RecordCodec.DATA_TAG) {
      return 0;
    }
    position[0]++;
    long dataLength = varint(position, end);
    return dataLength < 0 ? 0 : position[0] - at + dataLength;
  }

  private boolean skipVarintField(int[] position, int end, int tag) {
    if (position[0] >= end || window[position[0]] != tag) {
      return false;
    }
    position[0]++;
    return varint(position, end) >= 0;
  }

  /// A varint of at most 63 bits, or -1.
  private long varint(int[] position, int end) {
    long value = 0;
    for (int shift = 0; shift < 63 && position[0] < end; shift += 7) {
      byte b = window[position[0]++];
      value |= (long) (b & 0x7F) << shift;
      if (b >= 0) {
        return value;
      }
    }
    return -1;
  }

  private Outcome tornIfSectorIsZero(int start, int length, int padding, String what) throws IOException {
    int inSector = (int) ((recordOffset + HEAD_BYTES) % SECTOR_BYTES);
    int end = start + length + padding;
    for (int from = start, to = start + SECTOR_BYTES - inSector; from < end; from = to, to += SECTOR_BYTES) {
      if (isZero(from, Math.min(to, end))) {
        requireAgreedLength(length);
        return torn(what);
      }
    }
    throw corrupt(what);
  }

  private boolean isZero(int from, int to) {
    for (int i = from; i < to; i++) {
      if (window[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private Outcome torn(String what) throws CorruptionException {
    if (!isLastSegment()) {
      throw corrupt(what);
    }
    requireHead();
    return Outcome.TORN;
  }

  /// Has `length` bytes at `offset` of the current file in the window. @return where
  private int load(long offset, int length) throws IOException {
    if (offset < windowStart || offset + length > windowStart + windowLength) {
      int wanted = Math.max(length, Math.clamp(fileSize - offset, 0, WINDOW_BYTES));
      if (window.length < wanted) {
        window = new byte[wanted];
      }
      windowStart = offset;
      windowLength = 0;
      ByteBuffer target = ByteBuffer.wrap(window, 0, Math.clamp(fileSize - offset, length, window.length));
      while (windowLength < length) {
        int n = file().read(target, offset + windowLength);
        if (n < 0) {
          throw new EOFException(file().path() + " shrank while it was read");
        }
        windowLength += n;
      }
    }
    return (int) (offset - windowStart);
  }
}
