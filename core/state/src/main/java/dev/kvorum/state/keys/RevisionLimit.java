package dev.kvorum.state.keys;

/// How much of one revision may be held at once. A deletion may have changed a million keys.
///
/// @param bytesMax of records
public record RevisionLimit(int changesMax, long bytesMax) {
  public static final RevisionLimit NONE = new RevisionLimit(Integer.MAX_VALUE, Long.MAX_VALUE);
}
