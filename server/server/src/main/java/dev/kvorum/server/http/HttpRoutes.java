package dev.kvorum.server.http;

import dev.kvorum.member.Member;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Lifetime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// What is served under which path.
public final class HttpRoutes implements HttpHandler {
  private final Member member;
  private final HealthChecks health;
  private final Supplier<MetricsText> metrics;
  private final Executor workers;
  private final HttpHandler debug;

  /// A rendered metrics page.
  public record MetricsText(String contentType, byte[] body) {}

  /// @param metrics renders the page
  /// @param workers where that is done: it takes milliseconds, and asks the operating system
  /// @param counts of health checks
  /// @param debug answers everything below `/debug/`
  public HttpRoutes(
      Member member, Supplier<MetricsText> metrics, Executor workers, EtcdMetrics counts, HttpHandler debug) {
    this.member = member;
    this.health = new HealthChecks(member, counts);
    this.metrics = metrics;
    this.workers = workers;
    this.debug = debug;
  }

  @Override
  public void handle(HttpExchange exchange) {
    if (exchange.query().path().startsWith("/debug/")) {
      debug.handle(exchange);
    } else {
      answer(exchange);
    }
  }

  private void answer(HttpExchange exchange) {
    HttpQuery query = exchange.query();
    Consumer<HttpAnswer> reply = exchange::answer;
    switch (query.path()) {
      case "/version" -> reply.accept(version(query, member));
      case "/metrics" -> metrics(query, reply);
      case "/health" -> {
        if (query.isGet()) {
          health.health(query, caller(exchange), reply);
        } else {
          reply.accept(HttpAnswer.methodNotAllowed("GET"));
        }
      }
      default -> {
        if (query.path().startsWith("/livez") || query.path().startsWith("/readyz")) {
          health.kubernetes(query, caller(exchange), reply);
        } else {
          reply.accept(HttpAnswer.notFound());
        }
      }
    }
  }

  /// Health checks are not charged, so that they work with a full budget.
  private static Caller caller(HttpExchange exchange) {
    Lifetime lifetime = new Lifetime(null, 1);
    exchange.whenOver(lifetime::end);
    return new Caller(null, null, "http", exchange.query().home()).with(lifetime);
  }

  public static HttpAnswer version(HttpQuery query, Member member) {
    if (!query.isGet()) {
      return HttpAnswer.methodNotAllowed("GET");
    }
    String json =
        "{\"etcdserver\":\"" + member.config().serverVersion()
            + "\",\"etcdcluster\":\"" + orElse(member.clusterVersion(), "not_decided")
            + "\",\"storage\":\"" + orElse(member.storageVersion(), "unknown") + "\"}";
    return HttpAnswer.of(200, "application/json", json);
  }

  private static String orElse(@Nullable String text, String otherwise) {
    return text == null ? otherwise : text;
  }

  private void metrics(HttpQuery query, Consumer<HttpAnswer> reply) {
    Runnable render = () -> reply.accept(metrics(query));
    try {
      workers.execute(render);
    } catch (RejectedExecutionException full) {
      render.run(); // the page is needed most under overload
    }
  }

  private HttpAnswer metrics(HttpQuery query) {
    MetricsText page = metrics.get();
    return takesGzip(query.headers().getAll("Accept-Encoding"))
        ? HttpAnswer.of(200, page.contentType(), gzip(page.body())).with("Content-Encoding", "gzip")
        : HttpAnswer.of(200, page.contentType(), page.body());
  }

  private static boolean takesGzip(List<String> accepted) {
    return accepted.stream()
        .flatMap(line -> Arrays.stream(line.split(",")))
        .map(coding -> coding.replaceAll("\\s", "").toLowerCase(Locale.ROOT))
        .anyMatch(coding -> coding.equals("gzip") || coding.matches("gzip;q=[01]?\\.?0*[1-9].*"));
  }

  private static byte[] gzip(byte[] page) {
    ByteArrayOutputStream packed = new ByteArrayOutputStream(page.length / 8);
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(page);
    } catch (IOException e) {
      throw new UncheckedIOException("bytes in memory", e);
    }
    return packed.toByteArray();
  }
}
