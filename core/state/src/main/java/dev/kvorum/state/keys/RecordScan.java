package dev.kvorum.state.keys;

import dev.kvorum.env.CorruptionException;

/// The records of a range that is too large to be held. It is measured first, and then read in pieces. One thread at a
/// time.
public sealed interface RecordScan permits KeyScan, RankedScan {
  /// Whether the records of such a range are known before their values are read.
  static boolean suits(RangeOptions options) {
    return KeyScan.suits(options) || RankedScan.suits(options);
  }

  /// @throws dev.kvorum.api.EtcdException `COMPACTED` or `FUTURE_REV`
  static RecordScan of(KvView view, KeyRange range, RangeOptions options) {
    return KeyScan.suits(options) ? new KeyScan(view, range, options) : new RankedScan(view, range, options);
  }

  /// The revision that is read.
  long revision();

  /// Whether `view` still has the revision, and so gives the same records as the first view.
  default boolean isKnownTo(KvView view) {
    return view.compactRevision() <= revision() && view.currentRevision() >= revision();
  }

  /// Looks at the next keys, and adds up what their records take.
  ///
  /// @return whether there are more to look at
  boolean measure(KvView view, int keysMax) throws CorruptionException;

  /// What the records take as fields of a message, each with a tag of one byte and its length. Once measured.
  long bytes();

  /// The memory that grows with the number of keys. Once measured.
  default long heldBytes() {
    return 0;
  }

  /// Keys in the interval, whatever limit and filters leave of them. Once measured.
  long count();

  /// Whether the limit cuts something off. Once measured.
  boolean more();

  /// The next records, of about `pieceBytes` together; none at the end.
  byte[][] next(KvView view, int pieceBytes) throws CorruptionException;

  /// Undoes the last [#next].
  void putBack();
}
