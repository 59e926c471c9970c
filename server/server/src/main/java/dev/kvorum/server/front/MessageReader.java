package dev.kvorum.server.front;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.server.net.SpilledRequest;
import io.netty.buffer.ByteBuf;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// Assembles the request messages of one call. Each has a prefix: a compression flag and a four-byte length.
///
/// Memory is charged and allocated as the bytes arrive, not when the prefix announces them. The message of a call
/// that waits for memory goes to the temporary file instead, and stays here until [#takeWaiting].
final class MessageReader {
  static final int PREFIX_BYTES = 5;

  private static final int FIRST_INFLATED_BYTES = 512;
  private static final byte[] EMPTY = {};

  private final CallAccount account;
  private final Supplier<SpilledRequest> newSpilled;
  private final int messageBytesMax;
  private final boolean gzip;
  private final byte[] prefix = new byte[PREFIX_BYTES];
  private int prefixLength;
  private int messageSize;
  private byte[] message = EMPTY;
  private int messageLength;
  /// The last four bytes of a compressed message, in which gzip states the size of its content.
  private int inflatedSize;
  /// Has the message instead of [#message], unless it is null.
  private @Nullable SpilledRequest spilled;

  /// @param gzip whether the client has announced that it compresses with gzip
  MessageReader(CallAccount account, Supplier<SpilledRequest> newSpilled, int messageBytesMax, boolean gzip) {
    this.account = account;
    this.newSpilled = newSpilled;
    this.messageBytesMax = messageBytesMax;
    this.gzip = gzip;
  }

  boolean isBetweenMessages() {
    return prefixLength == 0;
  }

  /// The size of the message that is arriving, with its prefix; 0 between messages.
  long announcedBytes() {
    return prefixLength < PREFIX_BYTES ? 0 : (long) PREFIX_BYTES + messageSize;
  }

  /// What has arrived of that message.
  int receivedBytes() {
    return messageLength;
  }

  /// Whether a message is complete, and waits for memory.
  boolean hasWaiting() {
    return prefixLength == PREFIX_BYTES && messageLength == messageSize;
  }

  /// What a complete message takes in memory, unless its client lies.
  int neededBytes() {
    return prefix[0] == 0 ? messageSize : Math.clamp(inflatedSize, messageSize, messageBytesMax);
  }

  /// Reads up to the end of the next message.
  ///
  /// @return null if `data` ends before the message does, or if the message has to wait
  /// @throws EtcdException if the message is invalid or too large, or if the memory budget has no room for it
  byte @Nullable [] read(ByteBuf data) {
    if (hasWaiting()) {
      throw EtcdException.of(GrpcCode.INTERNAL, "Too many requests");
    }
    if (prefixLength < PREFIX_BYTES && !readPrefix(data)) {
      return null;
    }
    int count = Math.min(data.readableBytes(), messageSize - messageLength);
    int length = messageLength + count;
    for (int i = Math.max(0, count - Integer.BYTES); prefix[0] != 0 && i < count; i++) {
      inflatedSize = inflatedSize >>> Byte.SIZE | data.getByte(data.readerIndex() + i) << 24;
    }
    charge(length < messageSize ? length : neededBytes());
    if (account.isWaiting() && length > CallAccount.KEPT_BYTES) {
      byte[] piece = new byte[count];
      data.readBytes(piece);
      spill().add(Encoded.wrap(piece), () -> {});
    } else {
      if (length > message.length) {
        message = Arrays.copyOf(message, (int) Math.min(messageSize, 2L * length));
      }
      data.readBytes(message, messageLength, count);
    }
    messageLength = length;
    return length < messageSize || account.isWaiting() ? null : finish(message);
  }

  /// Moves what has arrived of the message to the temporary file. The call must be waiting.
  SpilledRequest spill() {
    if (spilled == null) {
      spilled = newSpilled.get();
      account.nextRequest();
      spilled.add(Encoded.wrap(message, 0, messageLength), () -> {});
      message = EMPTY;
    }
    return spilled;
  }

  /// The waiting message has got its memory.
  ///
  /// @param then gets the message as it was sent, for [#finish]
  void takeWaiting(Consumer<byte[]> then) {
    if (spilled == null) {
      then.accept(message);
    } else {
      spilled.read(then);
    }
  }

  /// @return the content of a complete message
  byte[] finish(byte[] complete) {
    discard();
    account.forbidWait();
    return prefix[0] == 0 ? complete : inflate(complete);
  }

  /// Forgets the current message.
  void discard() {
    prefixLength = 0;
    message = EMPTY;
    messageLength = 0;
    if (spilled != null) {
      spilled.close();
      spilled = null;
    }
  }

  private boolean readPrefix(ByteBuf data) {
    int count = Math.min(data.readableBytes(), PREFIX_BYTES - prefixLength);
    data.readBytes(prefix, prefixLength, count);
    prefixLength += count;
    if (prefixLength < PREFIX_BYTES) {
      return false;
    }
    long size = (prefix[1] & 0xffL) << 24 | (prefix[2] & 0xff) << 16 | (prefix[3] & 0xff) << 8 | prefix[4] & 0xff;
    if (size > messageBytesMax) {
      throw EtcdException.receivedTooLarge(size, messageBytesMax);
    }
    if (prefix[0] == 1 && !gzip) {
      throw EtcdException.of(GrpcCode.INTERNAL, "grpc: compressed flag set with identity or empty encoding");
    }
    if (prefix[0] != 0 && prefix[0] != 1) {
      throw EtcdException.of(GrpcCode.INTERNAL, "grpc: received unexpected payload format " + (prefix[0] & 0xff));
    }
    messageSize = (int) size;
    account.nextRequest();
    return true;
  }

  private byte[] inflate(byte[] compressed) {
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
      byte[] inflated = EMPTY;
      int length = 0;
      while (length == inflated.length && length <= messageBytesMax) {
        inflated = Arrays.copyOf(inflated, (int) Math.min(messageBytesMax + 1L, 2L * length + FIRST_INFLATED_BYTES));
        length += in.readNBytes(inflated, length, inflated.length - length);
        charge(length);
      }
      if (length > messageBytesMax) {
        throw EtcdException.of(
            GrpcCode.RESOURCE_EXHAUSTED,
            "grpc: received message after decompression larger than max " + messageBytesMax);
      }
      return Arrays.copyOf(inflated, length);
    } catch (IOException e) {
      throw EtcdException.of(GrpcCode.INTERNAL, "grpc: failed to decompress the message: " + e.getMessage());
    }
  }

  private void charge(int messageBytes) {
    if (!account.requestGrewTo(messageBytes)) {
      throw MemoryBudget.refusal();
    }
  }
}
