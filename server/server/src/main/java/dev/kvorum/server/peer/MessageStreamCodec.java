package dev.kvorum.server.peer;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.raft.Message;
import dev.kvorum.wal.MessageCodec;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The stream for any message: its length in eight bytes, and the message.
final class MessageStreamCodec {
  private MessageStreamCodec() {}

  static void encode(Message message, Pieces out) {
    byte[] bytes = MessageCodec.encode(message);
    out.room().writeLong(bytes.length);
    out.add(bytes);
  }

  /// @param lengthBytes what the other side announced
  /// @throws WireFormatException in etcd's words when that is over `bytesMax`
  static int checked(long lengthBytes, int bytesMax) throws WireFormatException {
    if (lengthBytes < 0 || lengthBytes > bytesMax) {
      throw new WireFormatException("rafthttp: error limit exceeded");
    }
    return (int) lengthBytes;
  }

  static final class Encoder implements StreamEncoder {
    @Override
    public void encode(Outgoing outgoing, Pieces out) {
      MessageStreamCodec.encode(outgoing.message(), out);
    }

    @Override
    public void encodeHeartbeat(Pieces out) {
      MessageStreamCodec.encode(MessageCodec.LINK_HEARTBEAT, out);
    }
  }

  static final class Decoder implements StreamDecoder {
    private static final int UNKNOWN = -1;

    private final Part part = new Part();
    private final int bytesMax;
    private int length = UNKNOWN;

    Decoder(int bytesMax) {
      this.bytesMax = bytesMax;
    }

    @Override
    public void decode(ByteBuf piece, Consumer<Message> out) throws WireFormatException {
      for (Message next = decodeOne(piece); next != null; next = decodeOne(piece)) {
        out.accept(next);
      }
    }

    /// Takes no more than the next message. @return null when it is not whole yet
    @Nullable Message decodeOne(ByteBuf piece) throws WireFormatException {
      if (length == UNKNOWN) {
        if (!part.fill(piece, Long.BYTES)) {
          return null;
        }
        length = checked(part.number(), bytesMax);
      }
      if (!part.fill(piece, length)) {
        return null;
      }
      Message message = MessageCodec.decode(part.bytes(), 0, length);
      length = UNKNOWN;
      return message;
    }
  }
}
