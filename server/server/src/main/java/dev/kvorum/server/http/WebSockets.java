package dev.kvorum.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;

/// Lets clients talk in a WebSocket to what is served to those who post, as etcd's proxy does: each message is a piece
/// of the body, and each line of the answer is a message. Browsers cannot write a body while they read the answer.
///
/// @param then answers both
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
