package dev.kvorum.member.lease;

import dev.kvorum.member.request.Caller;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// The client that last granted or renewed each lease through this member. The least recently renewed leases are
/// dropped first. Owned by the apply loop.
public final class LeaseClients {
  static final int LEASES_MAX = 16_384;

  private final LinkedHashMap<Long, Client> clients = new LinkedHashMap<>();

  /// @param timeNanos of the call, by this member's clock
  public record Client(String address, String user, long timeNanos) {}

  void put(long lease, Caller caller, long nowNanos) {
    clients.putLast(lease, new Client(caller.remote(), caller.login().user(), nowNanos));
    if (clients.size() > LEASES_MAX) {
      clients.pollFirstEntry();
    }
  }

  public @Nullable Client get(long lease) {
    return clients.get(lease);
  }

  void remove(long lease) {
    clients.remove(lease);
  }

  void clear() {
    clients.clear();
  }
}
