package dev.kvorum.client;

/// Something wrong with a member that stops or limits writing.
///
/// @param member its id
public record Alarm(long member, Kind kind) {
  /// What is wrong.
  public enum Kind {
    /// Its database has grown to its quota.
    NOSPACE,
    /// Its data differ from the others'.
    CORRUPT
  }
}
