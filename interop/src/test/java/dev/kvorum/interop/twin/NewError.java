package dev.kvorum.interop.twin;

import java.time.Duration;
import java.util.List;

/// An error that an activity has got here, of a class that it has not got on etcd.
///
/// @param onEtcd the texts of the errors that the activity has got on etcd
/// @param laterBy by how much its outage was longer than on etcd
record NewError(String errorClass, String text, List<String> onEtcd, Duration laterBy) {
  /// For a finding whose harm is no error.
  static final NewError NONE = new NewError("", "", List.of(), Duration.ZERO);

  /// Whether this error matches `pattern`, and one on etcd matches `patternOnEtcd`.
  boolean replaces(String pattern, String patternOnEtcd) {
    return text.matches(pattern) && onEtcd.stream().anyMatch(other -> other.matches(patternOnEtcd));
  }

  /// The same, if etcd has given no other error.
  boolean replacesOnly(String pattern, String patternOnEtcd) {
    return onEtcd.size() == 1 && replaces(pattern, patternOnEtcd);
  }
}
