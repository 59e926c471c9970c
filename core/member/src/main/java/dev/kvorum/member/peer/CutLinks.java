package dev.kvorum.member.peer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The links of one member that have been cut one by one. Thread-safe.
public final class CutLinks {
  /// By member ID: when the link was restored, or [PeerLinks#INACTIVE] while it is cut.
  private final Map<Long, Long> restoredNanos = new ConcurrentHashMap<>();

  public void set(long member, boolean isCut, long nowNanos) {
    if (isCut != isCut(member)) {
      restoredNanos.put(member, isCut ? PeerLinks.INACTIVE : nowNanos);
    }
  }

  boolean isCut(long member) {
    return Long.valueOf(PeerLinks.INACTIVE).equals(restoredNanos.get(member));
  }

  /// The later of `connectedNanos` and the link's last restoration.
  long activeSinceNanos(long member, long connectedNanos) {
    return Math.max(connectedNanos, restoredNanos.getOrDefault(member, connectedNanos));
  }
}
