package dev.kvorum.server.http;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/// An answer under way. On the connection's loop. Once the client has gone, nothing here does anything.
public interface HttpStream {
  /// A piece is one chunk in HTTP/1.1, and one frame in a WebSocket.
  ///
  /// @param piece released by this
  void write(ByteBuf piece);

  void flush();

  /// Whether the client has kept up. If not, wait for [#whenWritable] before writing more.
  boolean isWritable();

  /// Flushes, and runs `then` when the client has caught up. A later call replaces the callback. A client that reads
  /// nothing for too long is disconnected.
  void whenWritable(Runnable then);

  /// The answer is whole.
  void end();

  /// Aborts the response by closing the connection, so that the client cannot take it for complete.
  void cut();

  /// A way to write chunks from other threads; null if the connection has none.
  default @Nullable DirectOutput direct() {
    return null;
  }
}
