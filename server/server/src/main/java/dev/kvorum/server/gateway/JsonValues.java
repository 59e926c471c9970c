package dev.kvorum.server.gateway;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/// Splits a request body, which arrives in arbitrary chunks, into consecutive JSON values.
final class JsonValues {
  private ByteBuf unread = Unpooled.EMPTY_BUFFER;
  /// How much of it [#grammar] has seen.
  private int seenBytes;
  private JsonGrammar grammar = new JsonGrammar();

  /// Copies `piece` to the heap, where the memory budget expects it, and releases it.
  void add(ByteBuf piece) {
    int bytes = piece.readableBytes();
    if (unread.writableBytes() < bytes) {
      unread = Unpooled.wrappedBuffer(new byte[unread.readableBytes() / 2 * 3 + bytes + 1]).clear().writeBytes(unread);
    }
    unread.writeBytes(piece);
    piece.release();
  }

  /// The next value; null when more has to come first.
  ///
  /// @throws EtcdException when what comes is no JSON
  byte @Nullable [] next() {
    int from = unread.readerIndex() + seenBytes;
    int last = unread.forEachByte(from, unread.writerIndex() - from, grammar);
    if (last >= 0) {
      return take(last + 1 - unread.readerIndex());
    }
    if (!grammar.hasBegun()) {
      unread.skipBytes(unread.readableBytes());
    }
    seenBytes = unread.readableBytes();
    return null;
  }

  /// The size of the value that [#next] has found incomplete.
  int unfinishedBytes() {
    return seenBytes;
  }

  /// The last value at the end of the body; null when there is none.
  ///
  /// @throws EtcdException when the value is incomplete
  byte @Nullable [] last() {
    if (!grammar.hasBegun()) {
      return null;
    }
    if (!grammar.mayEnd()) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "unexpected EOF");
    }
    return take(unread.readableBytes());
  }

  private byte[] take(int length) {
    byte[] value = new byte[length];
    unread.readBytes(value);
    unread = unread.isReadable() ? unread : Unpooled.EMPTY_BUFFER;
    seenBytes = 0;
    grammar = new JsonGrammar();
    return value;
  }

  void release() {
    unread = Unpooled.EMPTY_BUFFER;
    seenBytes = 0;
    grammar = new JsonGrammar();
  }
}
