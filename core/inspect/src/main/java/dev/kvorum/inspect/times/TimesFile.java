package dev.kvorum.inspect.times;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `member/revision-times`. For one thread at a time, which may wait for the disk.
///
/// It consists of records of three big-endian 64-bit numbers and their CRC-32C. The first record has [#FORMAT], the
/// cluster ID and the member ID. Each further one is a [Span].
///
/// New spans are appended without a sync, so that they do not delay the WAL. Losing some only makes times less precise,
/// and so does any other failure of this file.
final class TimesFile {
  private static final Logger LOG = LoggerFactory.getLogger(TimesFile.class);

  /// `kvtimes1` in ASCII.
  private static final long FORMAT = 0x6b76_7469_6d65_7331L;

  private static final int CONTENT_BYTES = 3 * Long.BYTES;
  private static final int RECORD_BYTES = CONTENT_BYTES + Integer.BYTES;
  private static final int BYTES_MAX = (1 + SpanList.SIZE_MAX) * RECORD_BYTES;

  private final Disk disk;
  private final Path path;
  private final long clusterId;
  private final long memberId;
  /// The content of the file; null if the file must be written anew.
  private @Nullable SpanList saved;
  private boolean isFailing;

  TimesFile(Disk disk, Path path, long clusterId, long memberId) {
    this.disk = disk;
    this.path = path;
    this.clusterId = clusterId;
    this.memberId = memberId;
  }

  /// The spans before the first damaged one.
  SpanList load() {
    if (!disk.exists(path)) {
      return SpanList.EMPTY;
    }
    try (DiskFile file = disk.open(path, Disk.OpenMode.READ)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
      file.readFully(bytes, 0);
      return parse(bytes.clear(), file.size());
    } catch (IOException e) {
      warnOfDamage(e.toString());
      return SpanList.EMPTY;
    }
  }

  private SpanList parse(ByteBuffer bytes, long fileBytes) {
    ByteBuffer head = nextRecord(bytes);
    if (head == null || head.getLong() != FORMAT || head.getLong() != clusterId || head.getLong() != memberId) {
      warnOfDamage("it is not a file of this member");
      return SpanList.EMPTY;
    }
    SpanList spans = SpanList.EMPTY;
    for (ByteBuffer record = nextRecord(bytes); record != null; record = nextRecord(bytes)) {
      Span span = new Span(record.getLong(), record.getLong(), record.getLong());
      if (span.lastRevision() <= spans.lastRevision()) {
        break;
      }
      spans = spans.plus(span);
    }
    if (offsetOf(spans.size()) == fileBytes) {
      saved = spans;
    } else {
      warnOfDamage("it is invalid after revision " + spans.lastRevision());
    }
    return spans;
  }

  /// Null at the end, and for a record that does not match its checksum.
  private static @Nullable ByteBuffer nextRecord(ByteBuffer bytes) {
    if (bytes.remaining() < RECORD_BYTES) {
      return null;
    }
    byte[] content = new byte[CONTENT_BYTES];
    return bytes.get(content).getInt() == Bytes.crc32c(content) ? ByteBuffer.wrap(content) : null;
  }

  private void warnOfDamage(String reason) {
    LOG.atWarn()
        .addKeyValue("path", path)
        .addKeyValue("reason", reason)
        .log("ignored damaged times of revisions; the keys are not affected");
  }

  void save(SpanList spans) {
    SpanList before = saved;
    saved = null;
    try {
      if (before != null && spans.continues(before) && disk.exists(path)) {
        append(spans, before.size());
      } else {
        replace(spans);
      }
      saved = spans;
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.atWarn()
            .addKeyValue("path", path)
            .addKeyValue("error", e.toString())
            .log("failed to save the times of revisions; the keys are not affected");
      }
      isFailing = true;
    }
  }

  private void append(SpanList spans, int from) throws IOException {
    try (DiskFile file = disk.open(path, Disk.OpenMode.WRITE)) {
      file.write(records(spans, from), offsetOf(from));
    }
  }

  private void replace(SpanList spans) throws IOException {
    Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
    disk.delete(temporary);
    try (DiskFile file = disk.open(temporary, Disk.OpenMode.CREATE_NEW)) {
      file.write(putRecord(ByteBuffer.allocate(RECORD_BYTES), FORMAT, clusterId, memberId).flip(), 0);
      file.write(records(spans, 0), offsetOf(0));
      file.sync();
    }
    disk.rename(temporary, path);
  }

  private static long offsetOf(int spanIndex) {
    return (1L + spanIndex) * RECORD_BYTES;
  }

  private static ByteBuffer records(SpanList spans, int from) {
    ByteBuffer bytes = ByteBuffer.allocate((spans.size() - from) * RECORD_BYTES);
    for (int i = from; i < spans.size(); i++) {
      Span span = spans.get(i);
      putRecord(bytes, span.lastRevision(), span.earliestMillis(), span.latestMillis());
    }
    return bytes.flip();
  }

  private static ByteBuffer putRecord(ByteBuffer bytes, long first, long second, long third) {
    byte[] content = ByteBuffer.allocate(CONTENT_BYTES).putLong(first).putLong(second).putLong(third).array();
    return bytes.put(content).putInt(Bytes.crc32c(content));
  }
}
