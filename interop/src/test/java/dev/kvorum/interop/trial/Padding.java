package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import java.util.Random;

/// Large values that take little memory in a [History]. A large value is a short value, a space, and a prefix of one
/// block of random bytes. The history keeps the short value and the length. A value whose padding is damaged stays as
/// it is, and so differs from what was written.
final class Padding {
  private static final int BYTES_MAX = 1_500_000;
  private static final int SHORT_BYTES_MAX = 64;
  private static final ByteString SPACE = ByteString.copyFromUtf8(" ");
  private static final ByteString BLOCK = randomBlock();

  private Padding() {}

  private static ByteString randomBlock() {
    byte[] block = new byte[BYTES_MAX];
    new Random(1).nextBytes(block);
    return ByteString.copyFrom(block);
  }

  static ByteString add(ByteString value, int bytes) {
    return value.concat(SPACE).concat(BLOCK.substring(0, bytes));
  }

  static ByteString abbreviate(ByteString value) {
    for (int at = 0; value.size() > SHORT_BYTES_MAX && at < SHORT_BYTES_MAX; at++) {
      if (value.byteAt(at) == ' ' && BLOCK.startsWith(value.substring(at + 1))) {
        return ByteString.copyFromUtf8(value.substring(0, at).toStringUtf8() + " of " + value.size() + " bytes");
      }
    }
    return value;
  }

  static RangeResponse abbreviate(RangeResponse response) {
    RangeResponse.Builder builder = response.toBuilder();
    builder.getKvsBuilderList().forEach(kv -> kv.setValue(abbreviate(kv.getValue())));
    return builder.build();
  }

  static WatchResponse abbreviate(WatchResponse response) {
    WatchResponse.Builder builder = response.toBuilder();
    for (var event : builder.getEventsBuilderList()) {
      event.getKvBuilder().setValue(abbreviate(event.getKv().getValue()));
    }
    return builder.build();
  }
}
