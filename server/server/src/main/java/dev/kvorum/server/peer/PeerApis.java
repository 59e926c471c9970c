package dev.kvorum.server.peer;

import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.server.config.GoUrl;
import java.util.List;

/// Makes a [PeerApi] that puts its questions to another member.
@FunctionalInterface
public interface PeerApis {
  /// @param client for this member only; it responds on one loop
  /// @param urls of the member, the one in use first; never empty
  /// @param clusterId of both members
  /// @param timeoutNanos for each request
  PeerApi to(PeerClient client, List<GoUrl> urls, long clusterId, long timeoutNanos);
}
