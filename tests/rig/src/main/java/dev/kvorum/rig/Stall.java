package dev.kvorum.rig;

/// The point at which one of the [StalledClients] stops. Up to that point, the client obeys the protocol.
public enum Stall {
  /// Does not read the events of a watch from now on.
  WATCH,
  /// Does not read the events of a watch from the first revision.
  WATCH_HISTORY,
  /// Does not read the responses of four ranges.
  RANGE,
  /// Does not read a snapshot.
  SNAPSHOT,
  /// Does not read the events of a watch from now on, through the JSON gateway.
  GATEWAY_WATCH,
  /// Does not read the response of a range, through the JSON gateway.
  GATEWAY_RANGE,
  /// Sends 480 KiB of HTTP/2 headers, and not their end.
  HEADERS,
  /// Sends most of two puts of 1.4 MB.
  MESSAGE,
  /// Sends 480 KiB of HTTP/1.1 headers, and not their end.
  GATEWAY_HEADERS,
  /// Sends most of an HTTP/1.1 body of 1.4 MB.
  GATEWAY_BODY;

  /// Whether the client stops to receive gRPC responses, which it can do in two ways. See [StalledClients].
  public boolean isGrpcReader() {
    return this == WATCH || this == WATCH_HISTORY || this == RANGE || this == SNAPSHOT;
  }
}
