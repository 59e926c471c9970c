package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import java.time.Duration;

/// Receives the events of a client, for metrics. See [ClientOptions#listener].
///
/// A listener is called after the event, on a thread of the client, one call at a time and in order. It may block or
/// throw: requests, leases and other listeners do not wait for it. While 16,384 events wait for a listener, further
/// events are dropped. Endpoints are passed as configured, without any user and password.
public interface ClientListener {
  /// How a request has ended.
  enum Outcome {
    /// With a result. This includes a transaction whose conditions did not hold.
    DONE,
    /// With a [NotDoneException].
    NOT_DONE,
    /// With an [UnknownOutcomeException].
    UNKNOWN
  }

  /// One request with its retries.
  ///
  /// @param method the gRPC method, such as `etcdserverpb.KV/Range`
  /// @param code `OK` if the request was done
  /// @param attempts at least 1; a repetition after a new login, or of a call that no server has accepted, is not
  ///     counted
  /// @param duration of all attempts and the pauses between them
  record CompletedRequest(String method, Outcome outcome, GrpcCode code, int attempts, Duration duration) {}

  /// A request has ended. The client's own reads for locks and watches are included. Streams, logins and the automatic
  /// renewals of leases are not.
  default void onRequest(CompletedRequest request) {}

  /// A connection is ready.
  default void onConnected(String endpoint) {}

  /// A connection takes no more requests. One such call follows each [#onConnected], also when the client is closed.
  default void onDisconnected(String endpoint, String reason) {}

  /// An attempt to connect has failed. The client tries again.
  default void onConnectFailed(String endpoint, String reason) {}

  /// The state of a lease from [Leases#keep(Duration)] or [Leases#keep(long)] has changed. Closing a lease is not
  /// reported.
  default void onLeaseChanged(long id, Lease.Hold hold) {}

  /// This many events were dropped since the last call of this method, because the listener was too slow.
  default void onEventsDropped(long count) {}
}
