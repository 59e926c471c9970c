package dev.kvorum.client.rpc;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The options of a call.
///
/// @param patience the timeout, after which the call ends with DEADLINE_EXCEEDED; null for none
/// @param metadata headers to add, in lower case, such as `hasleader`
/// @param isOnce whether the call is retried only if it certainly reached no server, whatever its method
public record CallOptions(@Nullable Duration patience, Map<String, String> metadata, boolean isOnce) {
  public static final CallOptions NONE = new CallOptions(null, Map.of());

  public CallOptions {
    metadata = Map.copyOf(metadata);
  }

  public CallOptions(@Nullable Duration patience, Map<String, String> metadata) {
    this(patience, metadata, false);
  }

  public static CallOptions within(Duration patience) {
    return new CallOptions(patience, Map.of());
  }

  public CallOptions once() {
    return new CallOptions(patience, metadata, true);
  }
}
