package dev.kvorum.state;

/// The request ID and user, as the proposer wrote them into the entry.
///
/// @param id the proposer's request id, never 0; a waiter may be registered under it
/// @param username the authenticated user; empty when authentication is off
/// @param authRevision the auth revision of the proposer's check; 0 when authentication is off
public record RequestHeader(long id, String username, long authRevision) {
  /// A header without identity, as when authentication is off.
  public static RequestHeader of(long id) {
    return new RequestHeader(id, "", 0);
  }
}
