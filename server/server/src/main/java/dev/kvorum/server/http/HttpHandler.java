package dev.kvorum.server.http;

/// Answers the requests of a port.
@FunctionalInterface
public interface HttpHandler {
  /// On the connection's loop: must not block. Answers at once or later, exactly once.
  void handle(HttpExchange exchange);
}
