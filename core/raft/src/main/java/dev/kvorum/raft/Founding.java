package dev.kvorum.raft;

import java.util.List;

/// The first entries of a new cluster's log: one configuration change for each founder. All founders write the same
/// entries, so no consensus is needed.
public final class Founding {
  /// The term of these entries. It has no leader.
  public static final long TERM = 1;

  private Founding() {}

  /// @param peers ordered by ID
  /// @return entries that count as committed
  public static List<Entry> entries(List<Peer> peers) {
    Entry[] entries = new Entry[peers.size()];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = new Entry(EntryType.CONF_CHANGE, TERM, i + 1, ConfChangeCodec.encode(addition(peers.get(i))));
    }
    return Entries.wrap(entries);
  }

  static ConfChange addition(Peer peer) {
    return new ConfChange.V1(0, ConfChange.Type.ADD_NODE, peer.id(), peer.context());
  }
}
