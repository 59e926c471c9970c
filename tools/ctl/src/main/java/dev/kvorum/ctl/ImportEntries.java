package dev.kvorum.ctl;

import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// The keys and values of an import in the order of its file. Their number does not affect the memory that is used.
final class ImportEntries implements AutoCloseable {
  private static final long TABLE_BYTES_MAX = 16 << 20;
  private static final int TABLE_ENTRY_BYTES = 100;

  private final Spool spool;
  private long size;
  private long tableBytes;
  private Bytes lastKey = Bytes.EMPTY;
  private boolean isSorted = true;

  /// @param line where the entry begins in the file
  record Entry(long line, Bytes key, Bytes value) {
    /// A lower bound for its share of a transaction, which names the key twice.
    long requestBytes() {
      return 2L * key.size() + value.size();
    }

    ToolException error(String problem) {
      return JsonStream.error(line, "the key " + ExportFormat.key(key) + " " + problem);
    }
  }

  interface Visitor {
    void visit(Entry entry) throws ToolException, IOException;
  }

  ImportEntries(Path directory) {
    this.spool = new Spool(directory);
  }

  long size() {
    return size;
  }

  void add(Entry entry) throws IOException {
    spool.add(entry.line()).add(entry.key()).add(entry.value());
    size++;
    tableBytes += TABLE_ENTRY_BYTES + entry.key().size();
    isSorted &= lastKey.compareTo(entry.key()) < 0;
    lastKey = entry.key();
  }

  void forEach(Visitor visitor) throws ToolException, IOException {
    DataInputStream in = spool.read();
    for (long i = 0; i < size; i++) {
      visitor.visit(new Entry(in.readLong(), Spool.readBytes(in), Spool.readBytes(in)));
    }
  }

  /// Unsorted keys are divided by their hash into parts that fit into memory. Each part takes one pass.
  void requireDistinctKeys() throws ToolException, IOException {
    long parts = isSorted ? 0 : 1 + tableBytes / TABLE_BYTES_MAX;
    for (long part = 0; part < parts; part++) {
      requireDistinctKeys(part, parts);
    }
  }

  private void requireDistinctKeys(long part, long parts) throws ToolException, IOException {
    Map<Bytes, Long> lines = new HashMap<>();
    forEach(
        entry -> {
          long hash = (entry.key().hashCode() * 0x9E3779B97F4A7C15L) >>> 32;
          Long earlier = hash % parts == part ? lines.put(entry.key(), entry.line()) : null;
          if (earlier != null) {
            throw entry.error("is also on line " + earlier);
          }
        });
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
