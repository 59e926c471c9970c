package dev.kvorum.server.console;

import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.http.Cors;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.http.HttpQuery;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;

/// Refuses the requests that a page of another origin makes through a browser.
///
/// [Cors] alone only hides the response from such a page, and does not apply to WebSockets. Browsers send `Origin` with
/// every POST and every WebSocket. A request without `Origin` and `Sec-Fetch-Site` passes.
public final class OriginCheck implements HttpHandler {
  static final String FETCH_SITE = "Sec-Fetch-Site";

  private static final String OTHER_ORIGIN =
      "With --enable-ui, this member refuses requests from pages of other origins. To allow an origin outside /ui/,"
          + " add it to --cors. A reverse proxy must pass the browser's host and port in Host or X-Forwarded-Host.";
  private static final String UNKNOWN_HOST =
      "To prevent DNS rebinding, this member does not serve browsers under this host name. Use an IP address,"
          + " localhost or HTTPS, or list all names and addresses that HTTP clients use in --host-whitelist.";

  private final List<String> allowedOrigins;
  private final KnownHosts hosts;
  private final HttpHandler then;
  private final HttpHandler thenWithCors;

  public OriginCheck(ServerConfig config, HttpHandler then) {
    this.allowedOrigins = config.security().cors().stream().map(OriginCheck::withoutDefaultPort).toList();
    this.hosts = new KnownHosts(config);
    this.then = then;
    this.thenWithCors = new Cors(allowedOrigins, then);
  }

  @Override
  public void handle(HttpExchange exchange) {
    HttpHeaders headers = exchange.query().headers();
    boolean isConsole = ConsolePages.serves(exchange.query().path());
    if (!isConsole && isAllowed(headers.get(HttpHeaderNames.ORIGIN, ""))) {
      thenWithCors.handle(exchange);
    } else if (isFromOtherOrigin(exchange)) {
      exchange.answer(HttpAnswer.error(403, OTHER_ORIGIN));
    } else if ((isConsole || isFromPage(headers)) && !hasTrustedHost(exchange)) {
      exchange.answer(HttpAnswer.error(421, UNKNOWN_HOST));
    } else {
      (isConsole ? then : thenWithCors).handle(exchange);
    }
  }

  private boolean isAllowed(String origin) {
    return allowedOrigins.contains("*") || allowedOrigins.contains(origin);
  }

  private boolean hasTrustedHost(HttpExchange exchange) {
    return exchange.isSecure() || hosts.contains(exchange.query().headers().get(HttpHeaderNames.HOST, ""));
  }

  /// Some WebSocket libraries send `Origin`, too. A page cannot change the user agent of a WebSocket.
  private static boolean isFromPage(HttpHeaders headers) {
    boolean isLibrary =
        headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
            && !headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/");
    return headers.contains(HttpHeaderNames.ORIGIN) && !isLibrary;
  }

  private static boolean isFromOtherOrigin(HttpExchange exchange) {
    HttpHeaders headers = exchange.query().headers();
    String site = headers.get(FETCH_SITE);
    if (site != null) {
      return !site.equals("same-origin") && !site.equals("none") && !isFollowedLink(exchange.query());
    }
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    if (origin == null) {
      return false;
    }
    // A page of another origin cannot set this header: its preflight request does not allow it.
    String forwarded = headers.get("X-Forwarded-Host", "").split(",", 2)[0].strip();
    String host = headers.get(HttpHeaderNames.HOST, "");
    boolean isOwn = matches(origin, "https://" + host) || (!exchange.isSecure() && matches(origin, "http://" + host));
    return !isOwn && !matches(origin, "https://" + forwarded) && !matches(origin, "http://" + forwarded);
  }

  /// A link must not start a recording or a heap histogram.
  private static boolean isFollowedLink(HttpQuery query) {
    return query.isGet()
        && "document".equals(query.headers().get("Sec-Fetch-Dest"))
        && !query.path().startsWith("/debug/");
  }

  private static boolean matches(String origin, String url) {
    return withoutDefaultPort(origin).equalsIgnoreCase(withoutDefaultPort(url));
  }

  /// `--cors` requires a port, but browsers leave out the default port.
  private static String withoutDefaultPort(String origin) {
    String port = origin.startsWith("https:") ? ":443" : ":80";
    return origin.endsWith(port) ? origin.substring(0, origin.length() - port.length()) : origin;
  }
}
