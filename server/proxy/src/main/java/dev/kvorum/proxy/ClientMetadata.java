package dev.kvorum.proxy;

import dev.kvorum.node.call.RequestHeaders;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/// The metadata that affects a member's response. Only clients with equal values can share a response.
///
/// @param token null when the client has none
record ClientMetadata(@Nullable String token, boolean requiresLeader) {
  static ClientMetadata of(Metadata headers) {
    RequestHeaders request = RequestMetadata.asHeaders(headers);
    return new ClientMetadata(request.token(), request.requiresLeader());
  }

  /// Omits the token, which must not be logged.
  @Override
  public String toString() {
    return "ClientMetadata[requiresLeader=" + requiresLeader + "]";
  }
}
