package dev.kvorum.server.peer;

import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;

/// What another member answered, whole.
///
/// @param headers found whatever the case of their names
public record PeerAnswer(int status, HttpHeaders headers, byte[] body) {
  /// The body as text, without the line end that Go's servers put behind an error.
  public String text() {
    String text = new String(body, StandardCharsets.UTF_8);
    return text.endsWith("\n") ? text.substring(0, text.length() - 1) : text;
  }
}
