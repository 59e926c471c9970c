package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Puts the messages of a stream together from its data, which is cut anywhere.
final class Incoming {
  /// Longer messages get their memory as they come: the length is only what the server says.
  private static final int TRUSTED_BYTES = 1 << 20;

  private static final byte[] NOTHING = new byte[0];

  private final int messageBytesMax;
  private final ByteBuffer prefix = ByteBuffer.allocate(Outgoing.PREFIX_BYTES);
  private byte[] message = NOTHING;
  private int length;
  private int filled;

  Incoming(int messageBytesMax) {
    this.messageBytesMax = messageBytesMax;
  }

  /// Takes from `data` up to the end of a message. @return it, or null when `data` ends before
  ///
  /// @throws CallException when it is too long or compressed
  byte @Nullable [] next(ByteBuffer data) throws CallException {
    if (prefix.hasRemaining()) {
      while (prefix.hasRemaining()) {
        if (!data.hasRemaining()) {
          return null;
        }
        prefix.put(data.get());
      }
      begin(prefix.get(0), prefix.getInt(1));
    }
    int more = Math.min(data.remaining(), length - filled);
    if (more > message.length - filled) {
      message = Arrays.copyOf(message, (int) Math.min(length, 2L * message.length));
    }
    data.get(message, filled, more);
    filled += more;
    if (filled < length) {
      return null;
    }
    byte[] whole = message;
    message = NOTHING;
    prefix.clear();
    return whole;
  }

  /// What the message that has begun still lacks; 0 between messages.
  int missingBytes() {
    return length - filled;
  }

  /// Whether a message has begun and not ended.
  boolean isCutShort() {
    return prefix.position() > 0;
  }

  private void begin(byte format, int declared) throws CallException {
    if (format != 0) {
      String text =
          format == 1
              ? "grpc: compressed flag set with identity or empty encoding"
              : "grpc: received unexpected payload format " + (format & 0xff);
      throw new CallException(GrpcCode.INTERNAL, text, true);
    }
    if (declared < 0 || declared > messageBytesMax) {
      String lengths = Integer.toUnsignedString(declared) + " vs. " + messageBytesMax;
      throw new CallException(
          GrpcCode.RESOURCE_EXHAUSTED, "grpc: received message larger than max (" + lengths + ")", true);
    }
    length = declared;
    filled = 0;
    message = new byte[Math.min(declared, TRUSTED_BYTES)];
  }
}
