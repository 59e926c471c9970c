package dev.kvorum.client;

import java.util.List;

/// All that changed at one revision, of the keys that are watched: never a part of it.
///
/// @param events in the order of the transaction that made them; none if this only says that nothing was missed up to
///     here ([WatchRequest#withProgress])
public record Changes(long revision, List<Event> events) {
  public Changes {
    events = List.copyOf(events);
  }

  long sizeBytes() {
    return events.stream().mapToLong(Event::sizeBytes).sum();
  }
}
