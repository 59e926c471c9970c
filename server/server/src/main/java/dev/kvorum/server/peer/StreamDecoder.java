package dev.kvorum.server.peer;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.raft.Message;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;

/// The bytes of one stream, from its beginning on, to messages. Not thread-safe.
interface StreamDecoder {
  /// etcd's limit for a message.
  int MESSAGE_BYTES_MAX = 512 << 20;

  /// Consumes all of `piece`, which may end inside a message, and passes on each complete message.
  ///
  /// @throws WireFormatException for malformed input; the stream is unusable afterwards
  void decode(ByteBuf piece, Consumer<Message> out) throws WireFormatException;
}
