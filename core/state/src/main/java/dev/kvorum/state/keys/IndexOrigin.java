package dev.kvorum.state.keys;

import org.jspecify.annotations.Nullable;

/// Where a store got its key index when it was opened.
///
/// @param header of the index file, if the db has all of its revisions and no compaction since; else null
/// @param recordsIndexed records that were added to the index from the db, because no index file had them
/// @param rejection why the index file was not used; empty unless the kind is `REJECTED_FILE`
public record IndexOrigin(Kind kind, IndexFile.@Nullable Header header, long recordsIndexed, String rejection) {
  /// How the index was made.
  public enum Kind {
    /// From the db, because there was no index file.
    NO_FILE,
    /// From the db, because the index file was damaged or belonged to other data.
    REJECTED_FILE,
    /// From the index file, after a comparison with the records of the db.
    VERIFIED_FILE,
    /// From the index file, whose stamp showed that no other program has written the db.
    STAMPED_FILE
  }
}
