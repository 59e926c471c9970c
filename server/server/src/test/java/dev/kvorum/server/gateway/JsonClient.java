package dev.kvorum.server.gateway;

import com.google.protobuf.Message;
import dev.kvorum.api.Encoded;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Asks a gateway over the JDK's own HTTP.
public final class JsonClient implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final HttpClient client = HttpClient.newHttpClient();
  private final String url;

  /// @param url without a path
  public JsonClient(String url) {
    this.url = url;
  }

  /// All methods that have a path.
  public Set<String> methods() {
    return Route.byPath().values().stream().map(Route::method).collect(Collectors.toSet());
  }

  /// @return null if the gateway does not offer the method
  public static @Nullable String pathOf(String method) {
    return Route.byPath().entrySet().stream()
        .filter(route -> route.getValue().method().equals(method))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  public static String jsonOf(Message request) {
    ByteBuf json = Unpooled.buffer();
    JsonAnswer.write(Encoded.wrap(request.toByteArray()), request.getDescriptorForType(), json);
    return json.toString(StandardCharsets.UTF_8);
  }

  /// The first line of the answer, whatever comes behind it.
  public String firstLine(String method, Message request, @Nullable String token) throws Exception {
    HttpRequest.Builder post = post(Objects.requireNonNull(pathOf(method)), jsonOf(request));
    if (token != null) {
      post.header("Authorization", token);
    }
    try (var body = client.send(post.build(), BodyHandlers.ofInputStream()).body();
        var lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
      return String.valueOf(lines.readLine());
    }
  }

  private HttpRequest.Builder post(String path, String json) {
    return HttpRequest.newBuilder(URI.create(url + path)).timeout(PATIENCE).POST(BodyPublishers.ofString(json));
  }

  /// @param headers names and values
  public HttpResponse<String> ask(String path, String json, String... headers) throws Exception {
    HttpRequest.Builder post = post(path, json);
    if (headers.length > 0) {
      post.headers(headers);
    }
    return client.send(post.build(), BodyHandlers.ofString());
  }

  /// Opens a WebSocket.
  public WebSocket connect(String path, WebSocket.Listener listener, String... protocols) throws Exception {
    WebSocket.Builder builder = client.newWebSocketBuilder();
    if (protocols.length > 0) {
      builder.subprotocols(protocols[0], Arrays.copyOfRange(protocols, 1, protocols.length));
    }
    return builder
        .buildAsync(URI.create(url.replace("http", "ws") + path), listener)
        .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @Override
  public void close() {
    client.shutdownNow(); // to close it would wait for what is open still
  }
}
