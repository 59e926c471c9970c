package dev.kvorum.rig;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Single HTTP requests to the processes of the rig, each on a new connection.
public final class Http {
  private static final int TIMEOUT_MILLIS = 20_000;

  /// @param status 0 if the server does not answer
  public record Response(int status, String body) {
    /// @throws UncheckedIOException unless the request has succeeded
    public String requireBody() {
      if (status / 100 != 2) {
        throw new UncheckedIOException(new IOException("status " + status + ": " + body));
      }
      return body;
    }
  }

  private Http() {}

  public static Response get(String url) {
    return send("GET", url, "", null);
  }

  /// The sum of the series with this name, or with this name and these labels. NaN if the server does not answer, or
  /// has no such series.
  public static double metric(String serverUrl, String series) {
    return get(serverUrl + "/metrics").body().lines()
        .filter(line -> line.startsWith(series + " ") || line.startsWith(series + "{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .reduce(Double::sum)
        .orElse(Double.NaN);
  }

  /// @param body empty for none
  static Response send(String method, String url, String body, @Nullable SSLContext tls) {
    try {
      var connection = (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
      if (tls != null && connection instanceof HttpsURLConnection secure) {
        secure.setSSLSocketFactory(tls.getSocketFactory());
        secure.setHostnameVerifier((_, _) -> true); // as in TrustAll
      }
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      connection.setRequestMethod(method);
      connection.setRequestProperty("Connection", "close");
      if (!body.isEmpty()) {
        connection.setDoOutput(true);
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      }
      int status = connection.getResponseCode();
      try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        return new Response(status, in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      return new Response(0, e.toString());
    }
  }
}
