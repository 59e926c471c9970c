package dev.kvorum.ctl;

import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/// The keys and values of an import in the order of its file. They take at most a bit of memory each.
final class ImportEntries implements AutoCloseable {
  private static final long TABLE_BYTES_MAX = 16 << 20;
  private static final int TABLE_ENTRY_BYTES = 108;

  private final Spool spool;
  /// By position in the spool.
  private final BitSet dropped = new BitSet();
  private int size;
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

  interface Repetition {
    void found(Entry later, long earlierLine) throws ToolException;
  }

  private record Place(int position, long line) {}

  ImportEntries(Path directory) {
    this.spool = new Spool(directory);
  }

  long size() {
    return (long) size - dropped.cardinality();
  }

  void add(Entry entry) throws IOException {
    spool.add(entry.line()).add(entry.key()).add(entry.value());
    size = Math.incrementExact(size);
    tableBytes += TABLE_ENTRY_BYTES + entry.key().size();
    isSorted &= lastKey.compareTo(entry.key()) < 0;
    lastKey = entry.key();
  }

  void forEach(Visitor visitor) throws ToolException, IOException {
    DataInputStream in = spool.read();
    for (int i = 0; i < size; i++) {
      Entry entry = read(in);
      if (!dropped.get(i)) {
        visitor.visit(entry);
      }
    }
  }

  private static Entry read(DataInputStream in) throws IOException {
    return new Entry(in.readLong(), Spool.readBytes(in), Spool.readBytes(in));
  }

  /// Keeps the last entry of each key.
  ///
  /// Unsorted keys are divided by their hash into parts that fit into memory. Each part takes one pass.
  void dropRepeatedKeys(Repetition listener) throws ToolException, IOException {
    long parts = isSorted ? 0 : 1 + tableBytes / TABLE_BYTES_MAX;
    for (long part = 0; part < parts; part++) {
      Map<Bytes, Place> places = new HashMap<>();
      DataInputStream in = spool.read();
      for (int i = 0; i < size; i++) {
        Entry entry = read(in);
        long hash = (entry.key().hashCode() * 0x9E3779B97F4A7C15L) >>> 32;
        Place earlier = hash % parts == part ? places.put(entry.key(), new Place(i, entry.line())) : null;
        if (earlier != null) {
          listener.found(entry, earlier.line());
          dropped.set(earlier.position());
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
