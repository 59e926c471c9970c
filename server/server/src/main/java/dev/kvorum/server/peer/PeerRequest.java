package dev.kvorum.server.peer;

import dev.kvorum.server.config.GoUrl;
import io.netty.handler.codec.http.HttpMethod;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What another member is asked.
///
/// @param member one of its peer URLs
/// @param path from the first slash on
/// @param headers besides those that HTTP itself needs
/// @param body null when it comes in pieces
public record PeerRequest(
    HttpMethod method, GoUrl member, String path, Map<String, String> headers, byte @Nullable [] body) {
  private static final byte[] EMPTY = new byte[0];

  public PeerRequest {
    headers = Map.copyOf(headers);
  }

  public static PeerRequest get(GoUrl member, String path) {
    return new PeerRequest(HttpMethod.GET, member, path, Map.of(), EMPTY);
  }

  public static PeerRequest post(GoUrl member, String path, String contentType, byte[] body) {
    return new PeerRequest(HttpMethod.POST, member, path, Map.of("Content-Type", contentType), body);
  }

  /// A body of unknown length, which [AnswerReader#connected] begins to write.
  public static PeerRequest upload(GoUrl member, String path, String contentType) {
    return new PeerRequest(HttpMethod.POST, member, path, Map.of("Content-Type", contentType), null);
  }

  public PeerRequest with(String name, String value) {
    return with(Map.of(name, value));
  }

  public PeerRequest with(Map<String, String> more) {
    Map<String, String> all = new LinkedHashMap<>(headers);
    all.putAll(more);
    return new PeerRequest(method, member, path, all, body);
  }

  /// Some of etcd's questions are a GET with a body.
  public PeerRequest withBody(String contentType, byte[] content) {
    return new PeerRequest(method, member, path, headers, content).with("Content-Type", contentType);
  }
}
