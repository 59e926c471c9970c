package dev.kvorum.testing;

import org.jspecify.annotations.Nullable;

/// The tier of the running tests, from the environment variable `KVORUM_TIER`. CONTRIBUTING.md describes the tiers.
public enum Tier {
  /// `mvn verify`: fixed seeds and small counts.
  QUICK,
  /// The second half of `.ci/run`: tests marked [CiTier], with fixed seeds and small counts.
  CI,
  /// `bin/long-tests`: all tests, with fresh seeds and full counts.
  LONG;

  /// The tier of this run.
  ///
  /// @throws IllegalArgumentException if the variable names no tier
  public static Tier current() {
    return named(System.getenv("KVORUM_TIER"));
  }

  static Tier named(@Nullable String name) {
    return switch (name == null ? "" : name) {
      case "", "quick" -> QUICK;
      case "ci" -> CI;
      case "long" -> LONG;
      default -> throw new IllegalArgumentException("KVORUM_TIER must be quick, ci or long, not " + name);
    };
  }

  /// The size of a test: `full` in the long tier, otherwise `small`.
  public static int count(int small, int full) {
    return current() == LONG ? full : small;
  }

  /// Like [#count(int, int)], but the system property `property` overrides both sizes.
  public static int count(String property, int small, int full) {
    String given = System.getProperty(property);
    return given == null ? count(small, full) : Integer.parseInt(given);
  }
}
