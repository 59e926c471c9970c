package dev.kvorum.backup.format;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.backuppb.SegmentHeader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The content of a log segment.
///
/// @param records encoded [LogRecord]s, one after another. Read a duplicate
public record Segment(ObjectName name, SegmentHeader header, ByteBuffer records) {
  /// @param content has passed its checksum
  static Segment decode(ObjectName name, byte[] content) throws IOException {
    try {
      ByteArrayInputStream in = new ByteArrayInputStream(content);
      SegmentHeader header = SegmentHeader.parseDelimitedFrom(in);
      if (header == null || !header.getName().equals(name.toString())) {
        throw new DamagedObjectException("has the content of another object");
      }
      ByteBuffer records = ByteBuffer.wrap(content, content.length - in.available(), in.available()).slice();
      requireEntries(name, records.duplicate());
      return new Segment(name, header, records);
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
