package dev.kvorum.raft;

import dev.kvorum.env.Bytes;
import java.util.Arrays;
import java.util.List;

/// Consecutive normal entries of one term, with their data in one array. Each [Entry] is three objects, and those of
/// the log would be half of what the garbage collector copies at light load. Immutable.
final class PackedEntries {
  /// Of the data of all entries together. Larger entries are too few to matter, and not worth a copy.
  private static final int BYTES_MAX = 128 << 10;

  private final long term;
  private final long firstIndex;
  /// Where the data of each entry begins, and where that of the last one ends.
  private final int[] starts;
  private final byte[] data;

  /// @param entries for which [#suits] is true
  PackedEntries(List<Entry> entries) {
    term = entries.get(0).term();
    firstIndex = entries.get(0).index();
    starts = new int[entries.size() + 1];
    data = new byte[(int) EntrySize.payload(entries)];
    for (int i = 0; i < entries.size(); i++) {
      byte[] own = entries.get(i).data().array();
      System.arraycopy(own, 0, data, starts[i], own.length);
      starts[i + 1] = starts[i] + own.length;
    }
  }

  /// @param entries consecutive, and at least one
  static boolean suits(List<Entry> entries) {
    long term = entries.get(0).term();
    for (Entry entry : entries) {
      if (entry.type() != EntryType.NORMAL || entry.term() != term) {
        return false;
      }
    }
    return EntrySize.payload(entries) <= BYTES_MAX;
  }

  long term() {
    return term;
  }

  /// A new copy.
  Entry entry(long index) {
    int at = (int) (index - firstIndex);
    return Entry.normal(term, index, Bytes.wrap(Arrays.copyOfRange(data, starts[at], starts[at + 1])));
  }
}
