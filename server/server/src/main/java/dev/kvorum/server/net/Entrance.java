package dev.kvorum.server.net;

import io.netty.channel.Channel;

/// What a connection has to pass before it is served.
@FunctionalInterface
public interface Entrance {
  /// Accepts every connection at once, without TLS.
  Entrance OPEN = (connection, serve) -> serve.run();

  /// Called on the connection's loop when it has been accepted, with an empty pipeline.
  ///
  /// @param serve adds, at the end of the pipeline, what serves it; run once, on the same loop, or never
  void admit(Channel connection, Runnable serve);
}
