package dev.kvorum.server.http2;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The header fields of a request, checked by the rules of RFC 9113 §8.2 and §8.3. Each character stands for one byte.
public final class HeaderFields {
  /// What HPACK counts for a field in addition to its name and value.
  private static final int FIELD_OVERHEAD_BYTES = 32;

  private static final int LENGTH_DIGITS_MAX = 18;

  /// The regular fields. Each name is followed by its value.
  private final List<String> fields = new ArrayList<>();
  private @Nullable String method;
  private @Nullable String scheme;
  private @Nullable String path;
  private @Nullable String authority;
  private String contentType = "";
  private long contentLength = -1;
  private int sizeBytes;
  private boolean malformed;

  HeaderFields() {}

  public String method() {
    return method == null ? "" : method;
  }

  public String path() {
    return path == null ? "" : path;
  }

  /// The value of `:authority`, or else of `host`.
  public @Nullable String authority() {
    return authority == null ? get("host") : authority;
  }

  /// Empty if the request has none.
  public String contentType() {
    return contentType;
  }

  /// The last value of a regular field, or null. `name` is in lower case.
  public @Nullable String get(String name) {
    for (int i = fields.size() - 2; i >= 0; i -= 2) {
      if (name.equals(fields.get(i))) {
        return fields.get(i + 1);
      }
    }
    return null;
  }

  /// Passes the name and value of each regular field, in the client's order.
  public void forEach(BiConsumer<String, String> action) {
    for (int i = 0; i < fields.size(); i += 2) {
      action.accept(fields.get(i), fields.get(i + 1));
    }
  }

  /// The size of all fields, as HPACK counts it.
  public int sizeBytes() {
    return sizeBytes;
  }

  /// -1 if the request does not state its length.
  long contentLength() {
    return contentLength;
  }

  boolean isValidRequest() {
    return !malformed && method != null && (method.equals("CONNECT") || scheme != null && !path().isEmpty());
  }

  boolean isValidTrailer() {
    return !malformed && method == null && scheme == null && path == null && authority == null;
  }

  void add(String name, String value) {
    sizeBytes += name.length() + value.length() + FIELD_OVERHEAD_BYTES;
    switch (name) {
      case ":method" -> method = pseudoField(method, value);
      case ":scheme" -> scheme = pseudoField(scheme, value);
      case ":path" -> path = pseudoField(path, value);
      case ":authority" -> authority = pseudoField(authority, value);
      default -> addRegular(name, value);
    }
  }

  /// A pseudo-header field occurs once, and before all regular fields.
  private String pseudoField(@Nullable String previous, String value) {
    malformed |= previous != null || !fields.isEmpty();
    return value;
  }

  private void addRegular(String name, String value) {
    fields.add(name);
    fields.add(value);
    switch (name) {
      case "content-type" -> contentType = value;
      case "content-length" -> setContentLength(value);
      case "te" -> malformed |= !value.equalsIgnoreCase("trailers");
      case "connection", "keep-alive", "proxy-connection", "transfer-encoding", "upgrade" -> malformed = true;
      case "user-agent", "grpc-timeout", "grpc-accept-encoding", "client-api-version" -> {} // common, and valid
      default -> malformed |= !isValidName(name);
    }
  }

  private void setContentLength(String value) {
    if (value.isEmpty() || value.length() > LENGTH_DIGITS_MAX || !value.chars().allMatch(c -> c >= '0' && c <= '9')) {
      malformed = true;
      return;
    }
    long length = Long.parseLong(value);
    malformed |= contentLength >= 0 && contentLength != length;
    contentLength = length;
  }

  private static boolean isValidName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c <= ' ' || c > '~' || c == ':' || c >= 'A' && c <= 'Z') {
        return false;
      }
    }
    return !name.isEmpty();
  }
}
