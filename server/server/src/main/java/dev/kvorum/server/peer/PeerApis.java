package dev.kvorum.server.peer;

import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.server.config.GoUrl;
import java.util.List;

/// Makes a [PeerApi] that puts its questions to another member.
@FunctionalInterface
public interface PeerApis {
  /// @param client for this member alone; it answers on one loop
  /// @param urls of the member, the one in use first; never empty
  /// @param clusterId of both
  /// @param timeoutNanos after which nobody waits for the answer any more
  PeerApi to(PeerClient client, List<GoUrl> urls, long clusterId, long timeoutNanos);
}
