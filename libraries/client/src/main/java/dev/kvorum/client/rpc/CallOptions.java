package dev.kvorum.client.rpc;

import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What goes with a call beside its message.
///
/// @param patience after which it ends with DEADLINE_EXCEEDED; null for never
/// @param metadata headers to add, in lower case, such as `hasleader`
/// @param isOnce whether it is made again only if it surely reached nobody, whatever it asks: for callers who must know
///     what may have been done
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
