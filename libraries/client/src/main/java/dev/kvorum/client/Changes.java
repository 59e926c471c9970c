package dev.kvorum.client;

import java.util.List;

/// All changes of the watched keys at one revision, never only a part.
///
/// @param events in the order of their transaction; empty for a progress notification ([WatchRequest#withProgress])
public record Changes(long revision, List<Event> events) {
  public Changes {
    events = List.copyOf(events);
  }

  long sizeBytes() {
    return events.stream().mapToLong(Event::sizeBytes).sum();
  }
}
