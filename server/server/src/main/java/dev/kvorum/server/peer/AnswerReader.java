package dev.kvorum.server.peer;

import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpStream;
import io.netty.handler.codec.http.HttpHeaders;

/// Receives a streamed response, with back-pressure. On the client's loop.
///
/// The last call is [#ended] or [#broken], unless the request was cancelled.
public interface AnswerReader extends HttpExchange.BodyReader {
  /// The request has been sent. A chunked body is written to `body`. The writer must stop when the response ends or
  /// fails, because a member may refuse before it has read the whole body.
  default void connected(HttpStream body) {}

  void head(int status, HttpHeaders headers);

  /// Whether the body lasts as long as the connection, and comes in many small chunks. Called after [#head].
  default boolean isStream() {
    return false;
  }
}
