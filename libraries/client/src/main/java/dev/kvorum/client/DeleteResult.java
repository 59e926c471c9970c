package dev.kvorum.client;

import java.util.List;

/// @param deleted the number of deleted keys
/// @param previous the deleted keys and values, if requested with [Delete#withPrevious]
public record DeleteResult(long revision, long deleted, List<KeyValue> previous) implements Result {
  public DeleteResult {
    previous = List.copyOf(previous);
  }
}
