package dev.kvorum.raft;

import java.util.List;

/// What the log of each founder begins with: an entry for every founder, by which it joins. All write the same, so
/// there is nothing yet that they would have to agree on.
public final class Founding {
  /// The term of these entries, in which nobody was elected.
  public static final long TERM = 1;

  private Founding() {}

  /// @param peers in the order of their ids
  /// @return committed by being there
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
