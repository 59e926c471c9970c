package dev.kvorum.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;

/// Serves POST endpoints over a WebSocket, as etcd's proxy does. Each incoming message is a chunk of the body, and each
/// line of the response is a message. Browsers cannot stream a request while they read the response.
///
/// @param then handles both WebSocket and plain requests
public record WebSockets(HttpHandler then) implements HttpHandler {
  private static final String VERSION = "13";

  @Override
  public void handle(HttpExchange exchange) {
    HttpHeaders headers = exchange.query().headers();
    boolean asked =
        headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)
            && headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true);
    if (!asked || !(exchange instanceof Exchange one)) {
      then.handle(exchange);
    } else if (!exchange.query().isGet()) {
      exchange.answer(refusal(405, "Method Not Allowed"));
    } else if (!VERSION.equals(headers.get(HttpHeaderNames.SEC_WEBSOCKET_VERSION))
        || headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY, "").isBlank()) {
      exchange.answer(refusal(400, "Bad Request"));
    } else {
      one.toWebSocket();
    }
  }

  private static HttpAnswer refusal(int status, String text) {
    return HttpAnswer.error(status, text).with("Sec-Websocket-Version", VERSION);
  }
}
