package dev.kvorum.server.debug;

import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import java.net.InetSocketAddress;
import java.util.List;

/// Guards `/debug/` on a metrics port, which is often open to a whole network. Callers on this machine and callers with
/// a verified client certificate pass.
///
/// @param clientUrls where the others are sent
/// @param pages serves all paths
public record DebugGuard(List<String> clientUrls, HttpHandler pages) implements HttpHandler {
  @Override
  public void handle(HttpExchange exchange) {
    if (!exchange.query().path().startsWith("/debug/") || exchange.hasCertificate() || isLocal(exchange)) {
      pages.handle(exchange);
    } else {
      exchange.answer(
          HttpAnswer.error(
              403,
              "the metrics port serves /debug/ only on loopback, or with a verified client certificate; use the client"
                  + " port: " + String.join(", ", clientUrls)));
    }
  }

  /// A proxy on this machine does not make its clients local.
  private static boolean isLocal(HttpExchange exchange) {
    return !exchange.query().headers().contains("X-Forwarded-For")
        && !exchange.query().headers().contains("Forwarded")
        && !(exchange.remote() instanceof InetSocketAddress from && !from.getAddress().isLoopbackAddress());
  }
}
