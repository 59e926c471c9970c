package dev.kvorum.proxy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.net.Addresses;
import dev.kvorum.api.net.HttpProxy;
import dev.kvorum.api.net.NameCache;
import dev.kvorum.member.metrics.MetricsRegistry;
import dev.kvorum.node.metrics.MetricsPage;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.net.Endpoint;
import io.grpc.Status;
import io.netty.handler.ssl.JdkSslContext;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The proxy's monitoring pages: the health of the cluster behind it, a member's metrics, and its own metrics.
final class ProxyPages implements HttpHandler {
  private static final int SCRAPES_MAX = 8;
  private static final long SCRAPE_SECONDS = 10;
  private static final byte[] QUESTION =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).setKeysOnly(true).build().toByteArray();

  private final Members members;
  private final MetricsPage metrics;
  private final Semaphore scrapes = new Semaphore(SCRAPES_MAX);

  ProxyPages(Members members, MetricsRegistry metrics) {
    this.members = members;
    this.metrics = new MetricsPage(metrics);
  }

  @Override
  public void handle(HttpExchange exchange) {
    switch (exchange.query().path()) {
      case "/metrics" -> scrape(members.first(), exchange);
      case "/proxy/metrics" -> exchange.answer(HttpAnswer.of(200, MetricsPage.CONTENT_TYPE, metrics.render()));
      case "/health", "/proxy/health" -> {
        if (exchange.query().isGet()) {
          Consumer<Status> done = status -> exchange.answer(health(status));
          exchange.whenClosed(members.ask("etcdserverpb.KV/Range", QUESTION, answer -> done.accept(Status.OK), done));
        } else {
          exchange.answer(HttpAnswer.methodNotAllowed("GET"));
        }
      }
      default -> exchange.answer(HttpAnswer.notFound());
    }
  }

  /// Answers with the metrics of `member`.
  private void scrape(UpstreamDialer member, HttpExchange exchange) {
    Endpoint place = member.place();
    if (place == null) {
      exchange.answer(HttpAnswer.error(500, "no metrics by a unix socket; the proxy's are at /proxy/metrics"));
      return;
    }
    boolean secure = member.tls() != null;
    HttpProxy proxy = HttpProxy.forHttp(System.getenv(), secure, place.host(), place.port());
    HttpClient.Builder settings = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (member.tls() instanceof JdkSslContext tls) {
      settings.sslContext(tls.context());
    }
    if (proxy != null) {
      settings.proxy(ProxySelector.of(InetSocketAddress.createUnresolved(proxy.host(), proxy.port())));
    }
    if (!scrapes.tryAcquire()) {
      exchange.answer(HttpAnswer.error(503, "too many scrapes at once"));
      return;
    }
    HttpClient client = settings.build();
    CompletableFuture.supplyAsync(() -> request(place, secure, proxy), Thread.ofPlatform().daemon()::start)
        .thenCompose(request -> client.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()))
        .thenApply(page -> HttpAnswer.of(page.statusCode(), MetricsPage.CONTENT_TYPE, page.body()))
        .orTimeout(SCRAPE_SECONDS, TimeUnit.SECONDS)
        .exceptionally(_ -> HttpAnswer.error(500, "no metrics from " + member.place()))
        .thenAccept(
            answer -> {
              client.shutdownNow();
              scrapes.release();
              exchange.answer(answer);
            });
  }

  /// May block. The JDK's client refuses a name with an underscore or a trailing dot, so it gets the address of such a
  /// name. The certificate is still checked against the name.
  private static HttpRequest request(Endpoint place, boolean secure, @Nullable HttpProxy proxy) {
    String host = place.host();
    if (host.isEmpty() || host.contains("_") || host.endsWith(".")) {
      try {
        host = NameCache.addressesOf(host)[0].getHostAddress();
      } catch (UnknownHostException e) {
        throw new UncheckedIOException(e);
      }
    }
    URI page = URI.create((secure ? "https://" : "http://") + Addresses.join(host, place.port()) + "/metrics");
    HttpRequest.Builder request = HttpRequest.newBuilder(page);
    String authorization = proxy == null ? null : proxy.authorization();
    return (authorization == null ? request : request.header("Proxy-Authorization", authorization)).build();
  }

  /// An authentication error also proves that the cluster works.
  private static HttpAnswer health(Status status) {
    String text = String.valueOf(status.getDescription());
    boolean well = status.isOk() || text.contains("permission denied") || text.contains("user name is empty");
    return well
        ? HttpAnswer.plain(200, "{\"health\":\"true\",\"reason\":\"\"}")
        : HttpAnswer.error(503, "{\"health\":\"false\",\"reason\":\"GET ERROR:" + status.getCode() + "\"}");
  }
}
