package dev.kvorum.server.http2;

import dev.kvorum.member.request.MemoryBudget;

/// The limits of the HTTP/2 connections of a port.
///
/// @param streamsMax the number of streams that one connection may have open
/// @param clientPingNanosMin the time that a client must wait between two pings
/// @param pingAfterNanos the time without input after which the server sends a ping
/// @param pingTimeoutNanos the time after that ping within which the client must send something
/// @param memory the budget for received data that a stream has not read yet
public record Http2Options(
    int streamsMax, long clientPingNanosMin, long pingAfterNanos, long pingTimeoutNanos, MemoryBudget memory) {
  /// The largest header list, measured as `SETTINGS_MAX_HEADER_LIST_SIZE` defines it.
  static final int HEADER_BYTES_MAX = 1 << 20;
}
