package dev.kvorum.s3;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import dev.kvorum.env.store.StoreUrl;
import dev.kvorum.testing.S3Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;

/// A loopback server that answers requests with prepared responses, and repeats the last one.
final class MockEndpoint implements AutoCloseable {
  static final HttpHandler EMPTY_LISTING = listing("<IsTruncated>false</IsTruncated>");
  static final HttpHandler STORED = response(200, "", "ETag", "\"1\"");

  /// Neither reads the body nor responds.
  static final HttpHandler STALL = exchange -> {};

  /// @param line the method and the URL
  record Request(String line, Headers headers, String body) {
    String header(String name) {
      return Objects.toString(headers.getFirst(name), "");
    }
  }

  final List<Request> requests = new CopyOnWriteArrayList<>();
  final CountDownLatch firstRequest = new CountDownLatch(1);
  final Map<String, String> variables = new HashMap<>(S3Server.variables());

  private final HttpServer server;
  private final List<HttpHandler> responses = new CopyOnWriteArrayList<>();
  private final List<S3Store> stores = new ArrayList<>();

  MockEndpoint() throws IOException {
    this(HttpServer.create());
  }

  MockEndpoint(HttpServer server) throws IOException {
    this.server = server;
    server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::serve);
    server.start();
    // Even a defect in the store must not lead to another host.
    variables.put("AWS_ENDPOINT_URL", url());
    variables.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", url());
  }

  private void serve(HttpExchange exchange) throws IOException {
    HttpHandler response = responses.get(Math.min(requests.size(), responses.size() - 1));
    byte[] body = response == STALL ? new byte[0] : exchange.getRequestBody().readAllBytes();
    String line = exchange.getRequestMethod() + " " + exchange.getRequestURI();
    requests.add(new Request(line, exchange.getRequestHeaders(), new String(body, StandardCharsets.UTF_8)));
    firstRequest.countDown();
    response.handle(exchange);
  }

  String url() {
    return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + server.getAddress().getPort();
  }

  /// Adds responses, and opens `s3://bucket/p` with the current variables.
  S3Store store(HttpHandler... next) {
    return store(Limits.DEFAULT.timeout(), next);
  }

  S3Store store(Duration timeout, HttpHandler... next) {
    Limits limits = new Limits(timeout, Long.MAX_VALUE, Duration.ofMillis(1));
    return store(new StoreUrl.Bucket("bucket", "p/", null, null, null), limits, next);
  }

  S3Store store(StoreUrl.Bucket url, Limits limits, HttpHandler... next) {
    responses.addAll(List.of(next));
    stores.add(new S3Store(url, variables, limits));
    return stores.getLast();
  }

  /// @param headers names and values in turn
  static HttpHandler response(int status, String body, String... headers) {
    return exchange -> {
      begin(status, body.isEmpty() ? -1 : body.length(), body, headers).handle(exchange);
      exchange.close();
    };
  }

  /// Sends the start of a response, and leaves the connection open.
  ///
  /// @param length 0 for a chunked body
  static HttpHandler begin(int status, int length, String start, String... headers) {
    return exchange -> {
      for (int i = 0; i < headers.length; i += 2) {
        exchange.getResponseHeaders().add(headers[i], headers[i + 1]);
      }
      exchange.sendResponseHeaders(status, length);
      if (length >= 0) {
        exchange.getResponseBody().write(start.getBytes(StandardCharsets.UTF_8));
        exchange.getResponseBody().flush();
      }
    };
  }

  /// Ends the response after `start`. If it is shorter than its declared length, this closes the connection.
  static HttpHandler cut(int status, int length, String start, String... headers) {
    return exchange -> {
      begin(status, length, start, headers).handle(exchange);
      exchange.close();
    };
  }

  static HttpHandler error(int status, String code, String... headers) {
    return response(status, "<Error><Code>" + code + "</Code><Message>Two\nlines.</Message></Error>", headers);
  }

  static HttpHandler listing(String content) {
    return response(200, "<ListBucketResult>" + content + "</ListBucketResult>");
  }

  @Override
  public void close() {
    stores.forEach(S3Store::close);
    server.stop(0);
  }
}
