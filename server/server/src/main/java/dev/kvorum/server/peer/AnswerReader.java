package dev.kvorum.server.peer;

import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpStream;
import io.netty.handler.codec.http.HttpHeaders;

/// Hears an answer as it comes, and no faster than it asks for more. On the client's loop.
///
/// [#ended] or [#broken] comes last, once; neither does after the call was cancelled.
public interface AnswerReader extends HttpExchange.BodyReader {
  /// The request is on its way. A body that was announced to come in pieces goes to `body`; who writes it stops when
  /// the answer has ended or is broken: members may refuse before they have heard all.
  default void connected(HttpStream body) {}

  void head(int status, HttpHeaders headers);
}
