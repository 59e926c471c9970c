package dev.kvorum.client;

/// A problem of a member that stops or limits writes.
///
/// @param member the member's ID
public record Alarm(long member, Kind kind) {
  /// What is wrong.
  public enum Kind {
    /// The member's database has reached its quota.
    NOSPACE,
    /// The member's data differs from that of the other members.
    CORRUPT
  }
}
