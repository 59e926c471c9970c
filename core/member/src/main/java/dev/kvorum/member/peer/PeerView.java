package dev.kvorum.member.peer;

import java.util.List;

/// What the [PeerMonitor] knew of all other members at one moment.
///
/// @param peers in the order of their IDs
public record PeerView(List<PeerState> peers) {
  public static final PeerView EMPTY = new PeerView(List.of());

  /// Nothing is known of an ID that is not among the peers.
  public PeerState of(long id) {
    for (PeerState peer : peers) {
      if (peer.id() == id) {
        return peer;
      }
    }
    return PeerState.unknown(id);
  }

  public List<Link> links() {
    return peers.stream().map(PeerState::link).toList();
  }

  public boolean anyLacks(PeerMethod<?, ?> method) {
    return peers.stream().anyMatch(peer -> peer.lacks(method));
  }
}
