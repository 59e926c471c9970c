package dev.kvorum.member.apply;

/// A member's revisions directly after the log entry at `index`. They depend only on the log, and never decrease.
///
/// @param compactRevision 0 if nothing was compacted
public record AppliedPosition(long index, long revision, long compactRevision) {
  /// Whether the two positions cannot come from the same log.
  public boolean contradicts(AppliedPosition other) {
    return isTooHighFor(other) || other.isTooHighFor(this);
  }

  private boolean isTooHighFor(AppliedPosition later) {
    return index <= later.index && (revision > later.revision || compactRevision > later.compactRevision);
  }

  @Override
  public String toString() {
    return "revision " + revision + " (compacted at " + compactRevision + ") at log index " + index;
  }
}
