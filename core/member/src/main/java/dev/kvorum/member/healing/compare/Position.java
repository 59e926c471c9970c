package dev.kvorum.member.healing.compare;

import dev.kvorum.api.healingpb.SliceAnswer;

/// A member's revisions directly after the log entry at `index`. They depend only on the log, and never decrease.
///
/// @param compactRevision 0 if nothing was compacted
record Position(long index, long revision, long compactRevision) {
  static Position of(SliceAnswer answer) {
    return new Position(answer.getIndex(), answer.getRevision(), answer.getCompactRevision());
  }

  /// Whether the two positions cannot come from the same log.
  boolean contradicts(Position other) {
    return isTooHighFor(other) || other.isTooHighFor(this);
  }

  private boolean isTooHighFor(Position later) {
    return index <= later.index && (revision > later.revision || compactRevision > later.compactRevision);
  }

  @Override
  public String toString() {
    return "revision " + revision + " (compacted at " + compactRevision + ") at log index " + index;
  }
}
