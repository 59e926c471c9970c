package dev.kvorum.bolt;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Keeps the [ChecksumTable] of a large database in a file, so that a start need not read every page (ADR 18). Owned by
/// the writer.
///
/// The file has the whole table of one transaction, and then the changes of each later one ([JournalRecords]). It is a
/// cache and is never synced: a start uses it only if the table has the digest that the [ChecksumFile] expects.
///
/// ```text
/// "KVSUMJ01" · lineage 8 · records
/// ```
final class ChecksumJournal implements AutoCloseable {
  private static final long MAGIC = 0x4B5653554D4A3031L;
  private static final int HEADER_BYTES = 2 * Long.BYTES;

  /// The file begins again when it is longer than two tables and this.
  private static final long SPARE_BYTES = 1 << 20;

  /// After a failed write, as on a full disk, so many commits pass before the next attempt.
  private static final int RETRY_COMMITS = 10_000;

  private final Disk disk;
  private final Path path;
  private @Nullable JournalRecords records;
  private long retryTxid;
  private volatile long lineage;

  ChecksumJournal(Disk disk, Path path) {
    this.disk = disk;
    this.path = path;
  }

  /// See [Checksums#lineage]. Any thread.
  long lineage() {
    return lineage;
  }

  /// Reads the table of the state `meta`. Later commits continue the file, unless [#close] is called first.
  ///
  /// @return null if the file does not reach that state
  @Nullable ChecksumTable replay(Meta meta) throws IOException {
    try {
      DiskFile file = disk.open(path, Disk.OpenMode.WRITE);
      JournalRecords found = new JournalRecords(file, HEADER_BYTES);
      records = found;
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
      file.readFully(header, 0);
      found.restart(header.flip());
      lineage = header.getLong(Long.BYTES);
      return header.getLong(0) == MAGIC ? found.replay(meta) : null;
    } catch (IOException missingOrUnreadable) {
      return null;
    }
  }

  /// Records the commit `state`, which has made `table` what it is. A failure only ends the lineage.
  void append(StateChecksum state, ChecksumTable table, PageRuns freed, PageRuns written) throws IOException {
    JournalRecords current = records;
    if (current == null || current.position() > 2 * table.used().size() * Integer.BYTES + SPARE_BYTES) {
      begin(state, table);
      return;
    }
    try {
      current.writeChanges(state.txid(), table, freed, written);
    } catch (IOException e) {
      giveUp(state);
    }
  }

  /// Writes the whole table over the start of the file. The checksums of the records make the old rest invalid.
  void begin(StateChecksum state, ChecksumTable table) throws IOException {
    if (state.txid() < retryTxid) {
      return;
    }
    try {
      JournalRecords current = records;
      long continued = lineage;
      if (current == null) {
        disk.delete(path);
        current = new JournalRecords(disk.open(path, Disk.OpenMode.CREATE_NEW), HEADER_BYTES);
        records = current;
        continued = newLineage(state);
      }
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).putLong(MAGIC).putLong(continued).flip();
      current.restart(header);
      current.file().write(header, 0);
      current.writeTable(state.txid(), table);
      lineage = continued;
    } catch (IOException e) {
      giveUp(state);
    }
  }

  /// Never 0. It includes the creation time of the journal, because a restored database can begin in the same state.
  private long newLineage(StateChecksum state) throws IOException {
    long hash = disk.createdNanos(path);
    for (long number : new long[] {state.txid(), state.version(), state.digest().sum(), state.digest().weightedSum()}) {
      hash = Long.rotateLeft((hash ^ number) * 0x9E3779B97F4A7C15L, 31);
    }
    return hash | 1;
  }

  private void giveUp(StateChecksum state) throws IOException {
    retryTxid = state.txid() + RETRY_COMMITS;
    delete();
  }

  /// Ends the lineage, and frees the space.
  void delete() throws IOException {
    close();
    try {
      disk.delete(path);
    } catch (IOException harmless) {
      // The file does not reach the next state, so no start uses it.
    }
  }

  /// Ends the lineage in this process. The file stays.
  @Override
  public void close() throws IOException {
    JournalRecords current = records;
    records = null;
    lineage = 0;
    if (current != null) {
      current.file().close();
    }
  }
}
