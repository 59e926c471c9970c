package dev.kvorum.client;

import java.util.List;

/// @param deleted how many keys there were to delete
/// @param previous what they were, if asked for
public record DeleteResult(long revision, long deleted, List<KeyValue> previous) implements Result {
  public DeleteResult {
    previous = List.copyOf(previous);
  }
}
