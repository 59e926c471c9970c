package dev.kvorum.proxy;

import dev.kvorum.node.call.RequestHeaders;
import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/// What a member judges a client by, beside its request: only clients that are equal in it can share an answer.
///
/// @param token null when it shows none
record Standing(@Nullable String token, boolean requiresLeader) {
  static Standing of(Metadata headers) {
    RequestHeaders request = RequestMetadata.asHeaders(headers);
    return new Standing(request.token(), request.requiresLeader());
  }

  /// Without the token, which must not come into a log.
  @Override
  public String toString() {
    return "Standing[requiresLeader=" + requiresLeader + "]";
  }
}
