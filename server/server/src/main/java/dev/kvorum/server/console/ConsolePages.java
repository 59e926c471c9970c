package dev.kvorum.server.console;

import dev.kvorum.server.gateway.Gateway;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.http.HttpQuery;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Serves the console's files under `/ui/`, and the JSON gateway under `/ui/api/`. It must be behind an [OriginCheck].
public final class ConsolePages implements HttpHandler {
  private static final String ROOT = "/ui/";
  private static final String API = "/ui/api/";
  private static final String INDEX = "index.html";

  private final ConsoleFiles files = new ConsoleFiles(ConsolePages.class.getClassLoader());
  private final Gateway gateway;
  private final Executor workers;
  private final HttpHandler others;

  /// @param workers the threads that read files
  /// @param others answers the requests for all other paths
  public ConsolePages(Gateway gateway, Executor workers, HttpHandler others) {
    this.gateway = gateway;
    this.workers = workers;
    this.others = others;
  }

  static boolean serves(String path) {
    return path.equals("/ui") || path.startsWith(ROOT);
  }

  @Override
  public void handle(HttpExchange exchange) {
    HttpQuery query = exchange.query();
    String path = query.path();
    if (path.equals("/") && isRead(query)) {
      exchange.answer(redirectToConsole());
      return;
    }
    if (!serves(path)) {
      others.handle(exchange);
      return;
    }
    addDefaultHeaders(exchange);
    if (path.startsWith(API)) {
      // A WebSocket takes its token from a cookie, which a site on any other port of this host can set.
      query.headers().remove(HttpHeaderNames.COOKIE);
      exchange.answerWith("X-Accel-Buffering", "no"); // otherwise nginx holds back the events of a watch
      gateway.serveConsole(exchange, path.substring(API.length()));
    } else if (!isRead(query)) {
      exchange.answer(HttpAnswer.methodNotAllowed("GET, HEAD"));
    } else if (path.startsWith(ROOT)) {
      serveFile(exchange, path.equals(ROOT) ? INDEX : path.substring(ROOT.length()));
    } else {
      exchange.answer(redirectToConsole());
    }
  }

  private static boolean isRead(HttpQuery query) {
    return query.isGet() || query.method().equals("HEAD");
  }

  private static HttpAnswer redirectToConsole() {
    return HttpAnswer.redirect("ui/", true); // relative, because a reverse proxy may add a prefix
  }

  private static void addDefaultHeaders(HttpExchange exchange) {
    exchange.answerWith("Cache-Control", "no-store");
    exchange.answerWith("Content-Security-Policy", ConsoleFile.NOTHING_ALLOWED);
    exchange.answerWith("Cross-Origin-Resource-Policy", "same-origin");
    exchange.answerWith("Referrer-Policy", "no-referrer");
    exchange.answerWith("X-Content-Type-Options", "nosniff");
    // Browsers send this header only to HTTPS and loopback addresses. Elsewhere they log the policy as an error.
    if (exchange.query().headers().contains(OriginCheck.FETCH_SITE)) {
      exchange.answerWith("Cross-Origin-Opener-Policy", "same-origin");
    }
  }

  private void serveFile(HttpExchange exchange, String name) {
    String knownEtags = exchange.query().headers().get(HttpHeaderNames.IF_NONE_MATCH, "");
    ConsoleFile cached = files.cached(name);
    if (cached != null) {
      exchange.answer(answer(cached, knownEtags));
      return;
    }
    try {
      workers.execute(() -> exchange.answer(read(name, knownEtags)));
    } catch (RejectedExecutionException busy) {
      exchange.answer(HttpAnswer.error(503, "too many requests"));
    }
  }

  private HttpAnswer read(String name, String knownEtags) {
    try {
      ConsoleFile file = files.read(name);
      if (file != null) {
        return answer(file, knownEtags);
      }
      return name.equals(INDEX)
          ? HttpAnswer.error(501, "The console's files are missing. Add dev.kvorum:console to the class path.")
          : HttpAnswer.notFound();
    } catch (IOException e) {
      return HttpAnswer.error(500, "cannot read " + name + ": " + e.getMessage());
    }
  }

  /// File names have no version, so a browser must revalidate its copy each time.
  private static HttpAnswer answer(ConsoleFile file, String knownEtags) {
    HttpAnswer answer =
        knownEtags.contains(file.etag())
            ? HttpAnswer.empty(304)
            : HttpAnswer.of(200, file.contentType(), file.content());
    return answer
        .with("Cache-Control", "no-cache")
        .with("Content-Security-Policy", file.policy())
        .with("ETag", file.etag());
  }
}
