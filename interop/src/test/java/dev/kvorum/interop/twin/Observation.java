package dev.kvorum.interop.twin;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How one [Activity] has fared on one twin.
///
/// @param loss how the watch, lease, lock or process was lost; null if it has survived
/// @param sent the number of requests
/// @param served the number of requests that have succeeded, however late
/// @param outage the longest time without a served request or an event. For a process, the time of its restart
/// @param errors the first text of each class of error or unrequested response
record Observation(@Nullable String loss, int sent, int served, Duration outage, Map<String, String> errors) {
  int unserved() {
    return sent - served;
  }
}
