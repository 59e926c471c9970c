package dev.kvorum.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells browsers that pages from the origins in `--cors` may read the answers, in etcd's headers.
///
/// @param origins `*` among them for all
/// @param then handles all requests except preflights
public record Cors(List<String> origins, HttpHandler then) implements HttpHandler {
  @Override
  public void handle(HttpExchange exchange) {
    String origin = allowed(exchange.query());
    if (origin != null) {
      exchange.answerWith("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE");
      exchange.answerWith("Access-Control-Allow-Origin", origin);
      exchange.answerWith("Access-Control-Allow-Headers", "accept, content-type, authorization");
    }
    if (exchange.query().method().equals("OPTIONS")) {
      exchange.answer(HttpAnswer.empty(200));
    } else {
      then.handle(exchange);
    }
  }

  private @Nullable String allowed(HttpQuery query) {
    if (origins.contains("*")) {
      return "*";
    }
    String origin = query.headers().get(HttpHeaderNames.ORIGIN);
    return origin != null && origins.contains(origin) ? origin : null;
  }
}
