package dev.kvorum.client.rpc;

import java.net.ProtocolException;

/// A violation of HTTP/2 that ends the connection (RFC 9113 §5.4.1).
final class ConnectionError extends ProtocolException {
  private static final long serialVersionUID = 1L;

  private final int code;

  /// @param code the error code of the GOAWAY frame that the client sends
  ConnectionError(int code, String message) {
    super(message);
    this.code = code;
  }

  int code() {
    return code;
  }
}
