package dev.kvorum.server.http;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/// A whole answer to an HTTP request.
public record HttpAnswer(int status, Map<String, String> headers, byte[] body) {
  private static final String PLAIN = "text/plain; charset=utf-8";

  public static HttpAnswer of(int status, String contentType, String body) {
    return of(status, contentType, body.getBytes(StandardCharsets.UTF_8));
  }

  public static HttpAnswer of(int status, String contentType, byte[] body) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("Content-Type", contentType);
    return new HttpAnswer(status, headers, body);
  }

  public static HttpAnswer plain(int status, String body) {
    return of(status, PLAIN, body);
  }

  /// As Go's `http.Error`: the text and a newline, and no guessing at its type.
  public static HttpAnswer error(int status, String text) {
    return plain(status, text + "\n").unguessed();
  }

  public HttpAnswer unguessed() {
    return with("X-Content-Type-Options", "nosniff");
  }

  public static HttpAnswer methodNotAllowed(String allowed) {
    return error(405, "Method Not Allowed").with("Allow", allowed);
  }

  public static HttpAnswer notFound() {
    return error(404, "404 page not found");
  }

  /// As Go's servers send clients to the path they meant.
  public static HttpAnswer redirect(String location, boolean withBody) {
    if (!withBody) {
      return empty(307).with("Location", location);
    }
    String escaped = location.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;").replace("\"", "&#34;");
    return of(307, "text/html; charset=utf-8", "<a href=\"" + escaped + "\">Temporary Redirect</a>.\n\n")
        .with("Location", location);
  }

  public static HttpAnswer empty(int status) {
    return new HttpAnswer(status, new LinkedHashMap<>(), new byte[0]);
  }

  boolean hasContentLength() {
    return status != 204 && status != 304;
  }

  public HttpAnswer with(String name, String value) {
    headers.put(name, value);
    return this;
  }
}
