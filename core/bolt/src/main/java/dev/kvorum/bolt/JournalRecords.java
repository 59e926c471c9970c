package dev.kvorum.bolt;

import dev.kvorum.env.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads and writes the records of a [ChecksumJournal]. A transaction has one or more. Numbers are big-endian.
///
/// ```text
/// record   length 4 · transaction ID 8 · pages in use after the transaction 8 · runs · checksum 4
/// run      first page ID 8 · number of pages 4, negative if they are freed · the CRC-32C of each written page 4
/// ```
/// The length is that of the whole record. The checksum is a CRC-32C of the previous record's checksum and this record,
/// so a record is valid only behind the records that it was written behind.
final class JournalRecords {
  private static final int BYTES_MAX = 64 << 10;
  private static final int TXID_AT = Integer.BYTES;
  private static final int USED_AT = TXID_AT + Long.BYTES;
  private static final int RUNS_AT = USED_AT + Long.BYTES;
  private static final int RUN_BYTES = Long.BYTES + Integer.BYTES;

  private final DiskFile file;
  private final long firstPosition;
  private final ByteBuffer record = ByteBuffer.allocate(BYTES_MAX);
  private long position;
  private int lastChecksum;

  JournalRecords(DiskFile file, long firstPosition) {
    this.file = file;
    this.firstPosition = firstPosition;
  }

  DiskFile file() {
    return file;
  }

  /// Where the next record begins.
  long position() {
    return position;
  }

  /// Goes to the first record, whose checksum also covers the file's `header`.
  void restart(ByteBuffer header) {
    CRC32C crc = new CRC32C();
    crc.update(header.duplicate());
    lastChecksum = (int) crc.getValue();
    position = firstPosition;
  }

  /// Reads up to the end of the transaction of `meta`. A kill can have left records of the next one behind it.
  ///
  /// @return null if that transaction is missing or incomplete
  @Nullable ChecksumTable replay(Meta meta) throws IOException {
    ChecksumTable table = ChecksumTable.empty(meta.pageSize());
    boolean isComplete = false;
    while (readRecord() && record.getLong(TXID_AT) <= meta.txid()) {
      if (!applyRuns(table, meta.pageCount())) {
        return null;
      }
      isComplete = record.getLong(TXID_AT) == meta.txid() && record.getLong(USED_AT) == table.used().size();
      position += record.getInt(0);
      lastChecksum = checksum(record.limit());
    }
    return isComplete ? table : null;
  }

  /// Leaves the record's runs remaining in the buffer. Returns false at the end of the valid records.
  private boolean readRecord() throws IOException {
    try {
      file.readFully(record.clear().limit(Integer.BYTES), position);
      int length = record.getInt(0);
      if (length < RUNS_AT + Integer.BYTES || length > BYTES_MAX) {
        return false;
      }
      file.readFully(record.limit(length), position + Integer.BYTES);
      int end = length - Integer.BYTES;
      boolean isValid = record.getInt(end) == checksum(end);
      record.limit(end).position(RUNS_AT);
      return isValid;
    } catch (EOFException end) {
      return false;
    }
  }

  /// Returns false if a run lies outside the database, as it can in the journal of another one.
  private boolean applyRuns(ChecksumTable table, long pageCount) {
    while (record.remaining() >= RUN_BYTES) {
      long first = record.getLong();
      long pages = record.getInt();
      if (first < 0 || first > pageCount - Math.abs(pages) || pages * Integer.BYTES > record.remaining()) {
        return false;
      }
      for (long id = first; id < first + Math.abs(pages); id++) {
        table.remove(id);
        if (pages > 0) {
          table.add(id, record.getInt());
        }
      }
    }
    return true;
  }

  void writeTable(long txid, ChecksumTable table) throws IOException {
    beginRecords(txid, table);
    PageSet used = table.used();
    for (long id = used.next(0), pages; id >= 0; id = used.next(id + pages)) {
      pages = used.runFrom(id, BYTES_MAX);
      putWritten(table, id, pages);
    }
    endRecord();
  }

  void writeChanges(long txid, ChecksumTable table, PageRuns freed, PageRuns written) throws IOException {
    beginRecords(txid, table);
    for (int i = 0; i < freed.count(); i++) {
      makeRoom(0);
      record.putLong(freed.id(i)).putInt(-freed.span(i));
    }
    for (int i = 0; i < written.count(); i++) {
      putWritten(table, written.id(i), written.span(i));
    }
    endRecord();
  }

  private void beginRecords(long txid, ChecksumTable table) {
    record.clear().putLong(TXID_AT, txid).putLong(USED_AT, table.used().size()).position(RUNS_AT);
  }

  private void putWritten(ChecksumTable table, long first, long pages) throws IOException {
    for (long id = first, end = first + pages; id < end; ) {
      makeRoom(1);
      int count = (int) Math.min(end - id, roomForChecksums());
      record.putLong(id).putInt(count);
      for (int i = 0; i < count; i++) {
        record.putInt(table.get(id++));
      }
    }
  }

  private void makeRoom(int checksums) throws IOException {
    if (roomForChecksums() < checksums) {
      endRecord();
    }
  }

  /// In one more run. Negative if the record has no room for a run.
  private int roomForChecksums() {
    return Math.floorDiv(record.remaining() - RUN_BYTES - Integer.BYTES, Integer.BYTES);
  }

  /// Writes the record, and begins another of the same transaction.
  private void endRecord() throws IOException {
    int length = record.position() + Integer.BYTES;
    record.putInt(0, length);
    lastChecksum = checksum(record.position());
    file.write(record.putInt(lastChecksum).flip(), position);
    position += length;
    record.clear().position(RUNS_AT);
  }

  private int checksum(int end) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, lastChecksum));
    crc.update(record.array(), 0, end);
    return (int) crc.getValue();
  }
}
