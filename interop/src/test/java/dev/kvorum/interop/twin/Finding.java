package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

/// One way in which an activity has fared worse than on etcd.
///
/// @param isAboutMemory whether the activity was refused for memory, and not on etcd
record Finding(Activity activity, Harm harm, String detail, boolean isAboutMemory) {
  enum Harm {
    LOST,
    ERROR,
    FEWER_SERVED,
    LATER_RECOVERY,
    ABOVE_MEMORY
  }

  /// Timing can decide which application loses its lease, watch or lock.
  boolean repeats(Finding other) {
    return harm == other.harm
        && (harm == Harm.LOST ? activity.kind() == other.activity.kind() : activity.equals(other.activity));
  }

  /// Such as `watch lost`.
  String sort() {
    return word(activity.kind()) + " " + word(harm);
  }

  @Override
  public String toString() {
    return activity.owner() + " " + sort() + ": " + detail;
  }
}
