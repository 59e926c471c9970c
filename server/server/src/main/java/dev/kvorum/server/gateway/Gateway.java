package dev.kvorum.server.gateway;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.http.WebSockets;
import dev.kvorum.server.tls.ClientCertificate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Serves the requests under `/v3/`.
///
/// @param usersSignIn whether authentication is on
/// @param others handles all other paths
public record Gateway(RpcDispatcher calls, BooleanSupplier usersSignIn, HttpHandler others) implements HttpHandler {
  private static final String ROOT = "/v3/";

  /// The prefix in etcd 3.3, which old clients still use.
  private static final String BETA = "/v3beta/";

  private static final String NAME_IGNORED =
      "CommonName of client sending a request against gateway will be ignored and not used as expected";

  @Override
  public void handle(HttpExchange exchange) {
    String asked = exchange.query().path();
    String path = asked.startsWith(BETA) ? ROOT + asked.substring(BETA.length()) : asked;
    if (path.equals("/v3")) {
      exchange.answer(HttpAnswer.redirect(ROOT, exchange.query().isGet()));
    } else if (!path.startsWith(ROOT)) {
      others.handle(exchange);
    } else if (exchange.certificate().name() != null && usersSignIn.getAsBoolean()) {
      // the request would run as a different user than the client expects
      exchange.answer(HttpAnswer.error(400, NAME_IGNORED));
    } else {
      new WebSockets(one -> serve(one, path, null)).handle(exchange);
    }
  }

  /// Serves a request of the console. Unlike under `/v3/`, a client certificate identifies the user, as over gRPC.
  ///
  /// @param route the part of the path after `/v3/`
  public void serveConsole(HttpExchange exchange, String route) {
    new WebSockets(one -> serve(one, ROOT + route, one.certificate())).handle(exchange);
  }

  private void serve(HttpExchange exchange, String path, @Nullable ClientCertificate certificate) {
    Route route = Route.byPath().get(path);
    if (route == null) {
      exchange.answer(GatewayAnswers.refusal(GrpcCode.NOT_FOUND, "Not Found"));
    } else if (!exchange.query().method().equals("POST")) {
      exchange.answer(GatewayAnswers.refusal(GrpcCode.UNIMPLEMENTED, "Method Not Allowed"));
    } else {
      new GatewayCall(exchange, route, calls, certificate).begin();
    }
  }
}
