package dev.kvorum.server.http;

import java.util.concurrent.TimeUnit;

/// The HTTP timeouts of a port, in nanoseconds.
///
/// @param keepsIdle whether a connection may wait for its next request without a limit
/// @param headNanos for a request's headers: from their first byte if `keepsIdle`, otherwise from the previous answer
/// @param silenceNanos for the next piece of a request's body
/// @param stallNanos for a peer to read any part of its response over HTTP/1.1
public record HttpDeadlines(boolean keepsIdle, long headNanos, long silenceNanos, long stallNanos) {
  /// etcd's timeout for request headers, and for a silent peer.
  private static final long HEAD_NANOS = TimeUnit.MINUTES.toNanos(5);

  /// As in etcd, a client may read at any pace. Only a shortage of memory closes its connection.
  public static final HttpDeadlines OF_CLIENTS =
      new HttpDeadlines(true, HEAD_NANOS, TimeUnit.MINUTES.toNanos(1), Long.MAX_VALUE);

  /// See etcd's `--raft-read-timeout` and `--raft-write-timeout`.
  public static HttpDeadlines ofPeers(long readNanos, long writeNanos) {
    return new HttpDeadlines(false, HEAD_NANOS, readNanos, writeNanos);
  }
}
