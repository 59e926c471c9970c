package dev.kvorum.client;

import java.util.List;
import java.util.Optional;

/// Keys that were found.
///
/// @param count how many the range has, whatever the limit
/// @param more whether the limit left some out
public record GetResult(long revision, List<KeyValue> keyValues, long count, boolean more) implements Result {
  public GetResult {
    keyValues = List.copyOf(keyValues);
  }

  public Optional<KeyValue> first() {
    return keyValues.isEmpty() ? Optional.empty() : Optional.of(keyValues.get(0));
  }
}
