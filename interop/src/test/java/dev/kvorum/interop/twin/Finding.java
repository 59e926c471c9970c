package dev.kvorum.interop.twin;

import static dev.kvorum.testing.Arguments.word;

/// One way in which an activity has fared worse on one twin than on the other, in one play.
///
/// @param error two classes of error are two harms
record Finding(Activity activity, Harm harm, String detail, NewError error) {
  enum Harm {
    LOST,
    ERROR,
    FEWER_SERVED,
    LATER_RECOVERY,
    SLOWER,
    EARLIER_EXPIRY,
    ABOVE_MEMORY
  }

  Finding(Activity activity, Harm harm, String detail) {
    this(activity, harm, detail, NewError.NONE);
  }

  Finding(Activity activity, NewError error) {
    this(activity, Harm.ERROR, error.text() + ", on etcd " + error.onEtcd(), error);
  }

  boolean repeats(Finding other) {
    return resembles(other) && activity.member() == other.activity.member();
  }

  /// Whether the two are the same harm, except for the member.
  boolean resembles(Finding other) {
    return activity.library() == other.activity.library()
        && activity.kind() == other.activity.kind()
        && harm == other.harm
        && error.errorClass().equals(other.error.errorClass());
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
