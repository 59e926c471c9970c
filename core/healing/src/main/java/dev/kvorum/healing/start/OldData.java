package dev.kvorum.healing.start;

import dev.kvorum.member.bootstrap.MemberDirectory;

/// What the data directory holds until a leader has added the member under a new ID.
///
/// @param why the member cannot use it
record OldData(Kind kind, String why) {
  static final OldData NONE = new OldData(Kind.NONE, "");

  enum Kind {
    NONE,
    DAMAGED,
    /// Of a cluster that a successor has replaced.
    SUPERSEDED,
    /// Of a voter that is to be a read replica.
    DEMOTED,
    /// Of a member that was removed while it joined.
    UNFINISHED
  }

  boolean exists() {
    return kind != Kind.NONE;
  }

  /// Whether the directory still holds this.
  boolean isIn(MemberDirectory.State directory) {
    boolean isEmpty = directory instanceof MemberDirectory.State.Empty;
    boolean isDamaged = directory instanceof MemberDirectory.State.Damaged;
    return switch (kind) {
      case NONE -> isEmpty;
      case DAMAGED -> isDamaged;
      case SUPERSEDED, DEMOTED, UNFINISHED -> !isEmpty && !isDamaged;
    };
  }
}
