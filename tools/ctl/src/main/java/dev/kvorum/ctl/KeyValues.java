package dev.kvorum.ctl;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import org.jspecify.annotations.Nullable;

/// Decodes and compares versions of a key.
final class KeyValues {
  private KeyValues() {}

  /// @param message an `mvccpb.KeyValue`
  static KeyValue decode(Message message) throws WireFormatException {
    return new KeyValue(
        Bytes.of(message.bytes(1)), Bytes.of(message.bytes(5)), message.number(2), message.number(3),
        message.number(4), message.number(6));
  }

  /// Compares the value and the lease, but not the revisions. Null stands for an absent key.
  static boolean haveSameContent(@Nullable KeyValue one, @Nullable KeyValue other) {
    if (one == null || other == null) {
      return one == null && other == null;
    }
    return one.value().equals(other.value()) && one.lease() == other.lease();
  }
}
