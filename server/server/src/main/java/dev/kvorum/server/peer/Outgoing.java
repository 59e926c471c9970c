package dev.kvorum.server.peer;

import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.Message;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// A message on its way out.
///
/// @param entries of an append, encoded as [AppendStreamCodec] has them and shared between its receivers; null when
///     there are none, or the message takes another way
/// @param sizeBytes about what it takes
record Outgoing(Message message, @Nullable ByteBuf entries, long sizeBytes) {
  private static final int HEAD_BYTES = 64;

  static Outgoing of(Message message) {
    return new Outgoing(message, null, sizeOf(message));
  }

  /// @param entries released with this
  static Outgoing of(Message.Append append, ByteBuf entries) {
    return new Outgoing(append, entries, HEAD_BYTES + entries.readableBytes());
  }

  private static long sizeOf(Message message) {
    return HEAD_BYTES
        + switch (message) {
          case Message.Append append -> EntrySize.encoded(append.entries());
          case Message.Propose propose -> EntrySize.encoded(propose.entries());
          case Message.InstallSnapshot install -> install.snapshot().data().size();
          default -> 0;
        };
  }

  void release() {
    if (entries != null) {
      entries.release();
    }
  }
}
