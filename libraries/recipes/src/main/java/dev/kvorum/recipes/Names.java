package dev.kvorum.recipes;

import java.util.Objects;

/// Checks the names that applications give to recipes.
final class Names {
  private Names() {}

  /// @param what for the message, such as `the name of a lock`
  static String require(String name, String what) {
    if (Objects.requireNonNull(name, what).isEmpty()) {
      throw new IllegalArgumentException(what + " must not be empty");
    }
    return name;
  }
}
