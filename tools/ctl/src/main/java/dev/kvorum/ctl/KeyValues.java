package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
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
        Bytes.of(message.bytes(Pb.KeyValue.KEY)), Bytes.of(message.bytes(Pb.KeyValue.VALUE)),
        message.number(Pb.KeyValue.CREATE_REVISION), message.number(Pb.KeyValue.MOD_REVISION),
        message.number(Pb.KeyValue.VERSION), message.number(Pb.KeyValue.LEASE));
  }

  /// Compares the value and the lease, but not the revisions. Null stands for an absent key.
  static boolean haveSameContent(@Nullable KeyValue one, @Nullable KeyValue other) {
    if (one == null || other == null) {
      return one == null && other == null;
    }
    return one.value().equals(other.value()) && one.lease() == other.lease();
  }
}
