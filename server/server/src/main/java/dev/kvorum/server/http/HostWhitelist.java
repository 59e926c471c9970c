package dev.kvorum.server.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves only requests for a host in `--host-whitelist`, against DNS rebinding (CVE-2018-5702). Over TLS every host is
/// allowed, because the certificate prevents the attack.
///
/// @param names any host is allowed if the list is empty or contains `*`
/// @param then handles the allowed requests
public record HostWhitelist(List<String> names, HttpHandler then) implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(HostWhitelist.class);
  private static final String REFUSAL =
      """

      etcd received your request, but the Host header was unrecognized.

      To fix this, choose one of the following options:
      - Enable TLS, then any HTTPS request will be allowed.
      - Add the hostname you want to use to the whitelist in settings.
        - e.g. etcd --host-whitelist "HOST"

      This requirement has been added to help prevent "DNS Rebinding" attacks (CVE-2018-5702).
      """;

  @Override
  public void handle(HttpExchange exchange) {
    String host = exchange.query().headers().get(HttpHeaderNames.HOST, "");
    if (exchange.isSecure() || names.isEmpty() || names.contains("*") || names.contains(withoutPort(host))) {
      then.handle(exchange);
    } else {
      LOG.atWarn()
          .addKeyValue("host", withoutPort(host))
          .log("rejecting HTTP request to prevent DNS rebinding attacks");
      exchange.answer(HttpAnswer.plain(421, REFUSAL));
    }
  }

  public static String withoutPort(String host) {
    int colon = host.lastIndexOf(':');
    return colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
  }
}
