package dev.kvorum.state.keys;

/// The space that some keys take. A revision counts with the lengths of its key and its value.
///
/// @param keys the keys that exist
/// @param liveBytes of their newest revisions
/// @param historyBytes of all other revisions that have not been compacted, tombstones included
public record KeySums(long keys, long liveBytes, long historyBytes) {
  public static final KeySums NONE = new KeySums(0, 0, 0);

  public KeySums plus(KeySums other) {
    return new KeySums(keys + other.keys, liveBytes + other.liveBytes, historyBytes + other.historyBytes);
  }

  public long bytes() {
    return liveBytes + historyBytes;
  }
}
