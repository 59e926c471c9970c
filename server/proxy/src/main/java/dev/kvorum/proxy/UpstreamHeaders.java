package dev.kvorum.proxy;

import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The HTTP/2 headers of a call to a member, as gRPC's `PROTOCOL-HTTP2.md` defines them.
final class UpstreamHeaders {
  private static final long TIMEOUT_VALUE_MAX = 99_999_999;

  private UpstreamHeaders() {}

  static Http2Headers request(UpstreamDialer member, String method, Metadata metadata, @Nullable Deadline deadline) {
    Http2Headers headers =
        new DefaultHttp2Headers(false)
            .method("POST")
            .scheme(member.tls() == null ? "http" : "https")
            .authority(member.authority())
            .path("/" + method)
            .add("content-type", "application/grpc")
            .add("te", "trailers");
    metadata.keys().forEach(name -> add(headers, metadata, name));
    headers.set("user-agent", "kvorum-proxy"); // a member must not treat the proxy as the client's library
    if (deadline != null) {
      long millis = Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS)) + 1;
      long seconds = Math.min(TimeUnit.MILLISECONDS.toSeconds(millis) + 1, TIMEOUT_VALUE_MAX);
      headers.set("grpc-timeout", millis <= TIMEOUT_VALUE_MAX ? millis + "m" : seconds + "S");
    }
    return headers;
  }

  private static void add(Http2Headers headers, Metadata metadata, String name) {
    if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
      values(metadata, Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER))
          .forEach(value -> headers.add(name, Base64.getEncoder().withoutPadding().encodeToString(value)));
    } else {
      values(metadata, Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER))
          .forEach(value -> headers.add(name, value));
    }
  }

  private static <T> Iterable<T> values(Metadata metadata, Metadata.Key<T> key) {
    return Objects.requireNonNullElse(metadata.getAll(key), List.of());
  }

  /// The status in the headers that end a call. A load balancer in between may give only an HTTP status.
  static Status status(Http2Headers last) {
    Integer code = last.getInt("grpc-status");
    if (code != null) {
      return Status.fromCodeValue(code).withDescription(decode(last.get("grpc-message", "").toString()));
    }
    String http = String.valueOf(last.status());
    Status status =
        switch (http) {
          case "400" -> Status.INTERNAL;
          case "401" -> Status.UNAUTHENTICATED;
          case "403" -> Status.PERMISSION_DENIED;
          case "404" -> Status.UNIMPLEMENTED;
          case "429", "502", "503", "504" -> Status.UNAVAILABLE;
          default -> Status.UNKNOWN;
        };
    return status.withDescription("the member's response has no gRPC status; its HTTP status is " + http);
  }

  private static String decode(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      return text;
    }
  }
}
