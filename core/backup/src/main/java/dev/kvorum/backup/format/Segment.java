package dev.kvorum.backup.format;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.env.ByteSize;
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

  private static final String WRONG_ENTRIES = "does not hold the entries that its name says";

  /// @param content fails at its end unless it has its checksum. That of a large segment is read twice
  static Segment decode(ObjectName name, ObjectStore.Content content) throws IOException {
    ContentStart read = new ContentStart(0, UNVERIFIED_BYTES_MAX).fill(content);
    if (!read.isWhole()) {
      requireGenuineSize(name, read);
      read = new ContentStart(read.size(), read.size()).fill(content);
    }
    return decode(name, read.bytes());
  }

  /// Anybody can forge the checksum of an unencrypted object, so the records at the start must account for the size.
  private static void requireGenuineSize(ObjectName name, ContentStart read) throws IOException {
    ByteBuffer start = read.bytes();
    takeHeader(name, start);
    long end = start.position();
    long index = name.afterIndex();
    while (index < name.index() && end + LogRecord.HEAD_BYTES <= start.limit()) {
      int size = LogRecord.statedSize(start, (int) end, ++index);
      if (size < 0) {
        throw new DamagedObjectException(WRONG_ENTRIES);
      }
      end += size;
    }
    if (index == name.index() ? end != read.size() : end > read.size()) {
      throw new DamagedObjectException(WRONG_ENTRIES);
    }
    if (read.size() > Runtime.getRuntime().maxMemory() / 2) {
      throw new IOException(
          "the segment " + name + " has " + ByteSize.text(read.size()) + ", which is more than half of the heap; it is"
              + " forged, unless the cluster accepted requests of that size");
    }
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
        throw new DamagedObjectException(WRONG_ENTRIES);
      }
    }
  }

  public @Nullable ObjectName previous() {
    return ObjectName.parse(header.getPrevious());
  }
}
