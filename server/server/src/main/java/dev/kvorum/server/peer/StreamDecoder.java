package dev.kvorum.server.peer;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.raft.Message;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/// The bytes of one stream, from its beginning on, to messages. Not thread-safe.
interface StreamDecoder {
  /// etcd's limit for a message.
  int MESSAGE_BYTES_MAX = 512 << 20;

  /// Takes all of `piece`, whatever it ends in the middle of, and hands on each message that is whole with it.
  ///
  /// @throws WireFormatException for what no member writes; the stream makes no sense afterwards
  void decode(ByteBuf piece, Consumer<Message> out) throws WireFormatException;
}
