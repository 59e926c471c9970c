package dev.kvorum.server.net;

import io.netty.channel.Channel;

/// The last handler of a connection, which can close the connection without losing a response.
public interface Drainable {
  /// Accepts no more requests, and closes the connection when the running ones are complete. On the connection's loop.
  void drain();

  /// Whether all responses are complete, but the socket has not taken all of their bytes.
  default boolean hasOnlyOutputLeft() {
    return false;
  }

  /// Drains `connection`. On the connection's loop.
  ///
  /// @return false if the connection has no protocol yet
  static boolean tryDrain(Channel connection) {
    if (connection.pipeline().last() instanceof Drainable handler) {
      handler.drain();
      return true;
    }
    return false;
  }
}
