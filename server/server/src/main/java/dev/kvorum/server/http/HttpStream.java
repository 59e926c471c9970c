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

  /// Whether the client has kept up so far; else whoever has more to say waits for [#whenWritable].
  boolean isWritable();

  /// Flushes, and runs `then` once the client has caught up; the latest alone is heard. A client that takes nothing for
  /// long is cut off.
  void whenWritable(Runnable then);

  /// The answer is whole.
  void end();

  /// The answer will never be whole: the connection is closed, so that nobody takes it for complete.
  void cut();

  /// A way to write chunks from other threads; null if the connection has none.
  default @Nullable DirectOutput direct() {
    return null;
  }
}
