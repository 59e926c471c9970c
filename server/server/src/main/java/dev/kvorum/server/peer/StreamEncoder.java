package dev.kvorum.server.peer;

/// Messages to the bytes of one stream, from its beginning on. Not thread-safe.
interface StreamEncoder {
  void encode(Outgoing outgoing, Pieces out);

  /// What keeps an idle stream alive.
  void encodeHeartbeat(Pieces out);
}
