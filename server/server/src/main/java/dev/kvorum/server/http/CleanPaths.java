package dev.kvorum.server.http;

/// Redirects to the normalized path, as Go's servers do: `//health` to `/health`.
///
/// @param then handles requests whose path is already normalized
public record CleanPaths(HttpHandler then) implements HttpHandler {
  @Override
  public void handle(HttpExchange exchange) {
    HttpQuery query = exchange.query();
    String redirect = query.redirect();
    if (redirect == null) {
      then.handle(exchange);
    } else {
      exchange.answer(HttpAnswer.redirect(redirect, query.isGet() || query.method().equals("HEAD")));
    }
  }
}
