package dev.kvorum.server.front;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallAccount;
import io.netty.buffer.ByteBuf;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// Assembles the request messages of one call. Each has a prefix: a compression flag and a four-byte length.
///
/// Memory is charged and allocated as the bytes arrive, not when the prefix announces them.
final class MessageReader {
  static final int PREFIX_BYTES = 5;

  private static final int FIRST_INFLATED_BYTES = 512;
  private static final byte[] EMPTY = {};

  private final CallAccount account;
  private final int messageBytesMax;
  private final boolean gzip;
  private final byte[] prefix = new byte[PREFIX_BYTES];
  private int prefixLength;
  private int messageSize;
  private byte[] message = EMPTY;
  private int messageLength;

  /// @param gzip whether the client has announced that it compresses with gzip
  MessageReader(CallAccount account, int messageBytesMax, boolean gzip) {
    this.account = account;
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

  /// What has not been read of that message.
  int missingBytes() {
    return prefixLength < PREFIX_BYTES ? 0 : messageSize - messageLength;
  }

  /// Reads up to the end of the next message.
  ///
  /// @return null if `data` ends before the message does
  /// @throws EtcdException if the message is invalid or too large, or if the memory budget has no room for it
  byte @Nullable [] read(ByteBuf data) {
    if (prefixLength < PREFIX_BYTES && !readPrefix(data)) {
      return null;
    }
    int count = Math.min(data.readableBytes(), messageSize - messageLength);
    int length = messageLength + count;
    charge(length);
    if (length > message.length) {
      message = Arrays.copyOf(message, (int) Math.min(messageSize, 2L * length));
    }
    data.readBytes(message, messageLength, count);
    messageLength = length;
    if (length < messageSize) {
      return null;
    }
    byte[] complete = message;
    discard();
    return prefix[0] == 0 ? complete : inflate(complete);
  }

  /// Forgets the current message.
  void discard() {
    prefixLength = 0;
    message = EMPTY;
    messageLength = 0;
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
