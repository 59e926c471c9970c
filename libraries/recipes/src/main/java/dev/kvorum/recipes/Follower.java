package dev.kvorum.recipes;

import java.util.Optional;

/// Keeps a copy of some keys up to date. Spring Boot's health indicator and metrics report each bean of this type.
public interface Follower {
  /// Why the copy has not followed the store for more than a second, such as an outage or a missing permission. An
  /// invalid value is no such reason. This makes no request.
  Optional<Exception> whyBehind();
}
