package dev.kvorum.server.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.JsonGrammar;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/// Converts the consecutive JSON values of a request body, which arrives in arbitrary chunks, to protobuf messages. Of
/// an unfinished value it keeps only the message so far and the last token.
final class JsonValues {
  private final Descriptor type;
  private ByteBuf unread = Unpooled.EMPTY_BUFFER;
  private JsonGrammar grammar = new JsonGrammar();
  /// Null between values.
  private @Nullable JsonRequest request;

  JsonValues(Descriptor type) {
    this.type = type;
  }

  /// Copies `piece` to the heap, where the memory budget expects it, and releases it.
  void add(ByteBuf piece) {
    int bytes = piece.readableBytes();
    if (unread.writableBytes() < bytes) {
      unread = Unpooled.wrappedBuffer(new byte[unread.readableBytes() / 2 * 3 + bytes + 1]).clear().writeBytes(unread);
    }
    unread.writeBytes(piece);
    piece.release();
  }

  /// The next message; null when more has to come first.
  ///
  /// @throws EtcdException when what comes is no JSON, or no such message
  byte @Nullable [] next() {
    int from = unread.readerIndex() + grammar.unfinishedTokenBytes();
    int last = unread.forEachByte(from, unread.writerIndex() - from, grammar::process);
    if (last >= 0) {
      return finish(last + 1);
    }
    if (grammar.hasBegun()) {
      convert(unread.writerIndex() - grammar.unfinishedTokenBytes());
    } else {
      unread = Unpooled.EMPTY_BUFFER;
    }
    return null;
  }

  /// What is kept of the value that [#next] has found incomplete.
  int unfinishedBytes() {
    return messageBytes() + grammar.unfinishedTokenBytes();
  }

  /// The same, and the input that [#next] has not seen.
  int heldBytes() {
    return messageBytes() + unread.readableBytes();
  }

  private int messageBytes() {
    return request == null ? 0 : request.size();
  }

  /// The last message at the end of the body; null when there is none.
  ///
  /// @throws EtcdException when the value is incomplete
  byte @Nullable [] last() {
    if (!grammar.hasBegun()) {
      return null;
    }
    if (!grammar.mayEnd()) {
      throw EtcdException.of(GrpcCode.INVALID_ARGUMENT, "unexpected EOF");
    }
    return finish(unread.writerIndex());
  }

  private JsonRequest convert(int to) {
    JsonRequest current = request == null ? new JsonRequest(type) : request;
    request = current;
    if (to > unread.readerIndex()) {
      current.add(unread.array(), unread.readerIndex(), to);
      unread.readerIndex(to);
      if (unread.readableBytes() < unread.capacity() / 4) {
        unread = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(unread));
      }
    }
    return current;
  }

  private byte[] finish(int to) {
    JsonRequest complete = convert(to);
    request = null;
    grammar = new JsonGrammar();
    return complete.encoded();
  }

  void release() {
    unread = Unpooled.EMPTY_BUFFER;
    request = null;
    grammar = new JsonGrammar();
  }
}
