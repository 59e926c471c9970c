package dev.kvorum.client;

import java.util.List;
import java.util.Optional;

/// Keys that were found.
///
/// @param count the number of keys in the range, regardless of the limit
/// @param more whether keys were omitted because of the limit
public record GetResult(long revision, List<KeyValue> keyValues, long count, boolean more) implements Result {
  public GetResult {
    keyValues = List.copyOf(keyValues);
  }

  public Optional<KeyValue> first() {
    return keyValues.isEmpty() ? Optional.empty() : Optional.of(keyValues.get(0));
  }
}
