package dev.kvorum.server.http2;

/// Serves the requests of one connection.
@FunctionalInterface
public interface StreamHandler {
  /// Called when the headers of a well-formed request have arrived. It may answer or reset `stream` before it returns.
  StreamListener open(Http2Stream stream, HeaderFields headers);
}
