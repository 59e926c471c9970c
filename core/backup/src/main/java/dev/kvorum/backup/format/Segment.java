package dev.kvorum.backup.format;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.env.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The content of a log segment.
///
/// @param records encoded [LogRecord]s, one after another. Read a duplicate
public record Segment(ObjectName name, SegmentHeader header, ByteBuffer records) {
  /// What a segment may take in memory before its checksum is known. Only a huge entry makes a segment larger.
  private static final int UNVERIFIED_BYTES_MAX = 8 << 20;

  /// @param content fails at its end unless it has its checksum. That of a large segment is read twice
  static Segment decode(ObjectName name, ObjectStore.Content content) throws IOException {
    ContentStart read = new ContentStart(0, UNVERIFIED_BYTES_MAX).fill(content);
    if (!read.isWhole()) {
      takeHeader(name, read.bytes());
      read = new ContentStart(read.size(), read.size()).fill(content);
    }
    return decode(name, read.bytes());
  }

  /// Takes little memory, however large the segment is.
  static SegmentHeader decodeHeader(ObjectName name, ObjectStore.Content content) throws IOException {
    ContentStart read = new ContentStart(0, UNVERIFIED_BYTES_MAX).fill(content);
    return read.isWhole() ? decode(name, read.bytes()).header() : takeHeader(name, read.bytes());
  }

  private static Segment decode(ObjectName name, ByteBuffer content) throws IOException {
    SegmentHeader header = takeHeader(name, content);
    try {
      requireEntries(name, content.slice());
    } catch (IndexOutOfBoundsException e) {
      throw new DamagedObjectException("is not a log segment");
    }
    return new Segment(name, header, content.slice());
  }

  /// Leaves `content` at the first record.
  private static SegmentHeader takeHeader(ObjectName name, ByteBuffer content) throws IOException {
    try {
      ByteArrayInputStream in = new ByteArrayInputStream(content.array(), 0, content.limit());
      SegmentHeader header = SegmentHeader.parseDelimitedFrom(in);
      if (header == null || !header.getName().equals(name.toString())) {
        throw new DamagedObjectException("has the content of another object");
      }
      content.position(content.limit() - in.available());
      return header;
    } catch (InvalidProtocolBufferException | IndexOutOfBoundsException e) {
      throw new DamagedObjectException("is not a log segment");
    }
  }

  private static void requireEntries(ObjectName name, ByteBuffer records) throws DamagedObjectException {
    for (long index = name.afterIndex() + 1; index <= name.index() || records.hasRemaining(); index++) {
      if (index > name.index() || LogRecord.next(records).index() != index) {
        throw new DamagedObjectException("does not hold the entries that its name says");
      }
    }
  }

  public @Nullable ObjectName previous() {
    return ObjectName.parse(header.getPrevious());
  }
}
