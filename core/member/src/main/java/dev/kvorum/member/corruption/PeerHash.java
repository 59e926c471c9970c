package dev.kvorum.member.corruption;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.state.membership.ClusterMember;

/// What came of asking another member for the hash of its keys.
sealed interface PeerHash {
  /// Who was asked.
  ClusterMember member();

  record Told(ClusterMember member, KeyHash hash) implements PeerHash {}

  record Untold(ClusterMember member, EtcdException why) implements PeerHash {}
}
