package dev.kvorum.member.quota;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KeySums;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.StoredKv;

/// What the events of one turn of the apply loop have done to one key.
final class KeyDifference {
  private final Bytes key;
  private final long oldBytes;
  private long writtenBytes;
  private long newBytes;

  KeyDifference(Event first, KvView view) {
    this.key = first.key();
    this.oldBytes = view.sizeOf(key, first.main() - 1);
  }

  void add(Event event) {
    newBytes = event.type() == Event.Type.PUT ? (long) key.size() + StoredKv.decode(event.kv()).valueLength() : 0;
    writtenBytes += Math.max(key.size(), newBytes); // a deletion stores the key
  }

  void addTo(AccountTable accounts) {
    long liveBytes = newBytes - oldBytes;
    int keys = Long.signum(newBytes) - Long.signum(oldBytes);
    KeySums difference = new KeySums(keys, liveBytes, writtenBytes - liveBytes);
    accounts.of(key).forEach(account -> account.changed(key, difference, newBytes));
  }
}
