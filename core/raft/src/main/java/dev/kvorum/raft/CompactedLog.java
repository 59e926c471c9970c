package dev.kvorum.raft;

import java.util.List;

/// Entries that the [LogStorage] has dropped, and that a leader can still send to some members instead of a snapshot.
///
/// Called only on the loop that steps the node.
public interface CompactedLog {
  /// The term of an entry that is not available.
  long NO_TERM = EntryLog.NO_TERM;

  /// Has no entries.
  CompactedLog EMPTY =
      new CompactedLog() {
        @Override
        public long term(long member, long index) {
          return NO_TERM;
        }

        @Override
        public List<Entry> entries(long member, long low, long high, long bytesMax) {
          return List.of();
        }
      };

  /// The term of entry `index`, if `member` can get the entries after it. Otherwise [#NO_TERM].
  long term(long member, long index);

  /// As [LogStorage#entries], but empty while the entries are being read. [RawNode#resumeSending] must follow then.
  List<Entry> entries(long member, long low, long high, long bytesMax);
}
