package dev.kvorum.member.request;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// How much of something each client and each connection holds. Any thread.
public final class Holdings {
  private static final int CONNECTION_FACTOR = 4;
  private static final int CLIENT_FACTOR = 8;

  private final Map<String, Long> clients = new ConcurrentHashMap<>();
  private final Map<ClientId, Long> connections = new ConcurrentHashMap<>();
  private final AtomicLong total = new AtomicLong();

  /// Whether a connection may take more of something that cannot be waited for. Each holder is limited to a multiple of
  /// what is still free (the dynamic threshold of Choudhury and Hahne, 1998). So one connection can take four fifths,
  /// several busy ones take equal parts, and something is always left for a connection that holds nothing.
  public static boolean isWithinShare(long ofClient, long ofConnection, long free) {
    return ofConnection <= CONNECTION_FACTOR * free && ofClient <= CLIENT_FACTOR * free;
  }

  /// @param amount negative to give back
  public void add(ClientId client, long amount) {
    if (amount != 0) {
      total.addAndGet(amount);
      clients.merge(client.name(), amount, Holdings::sumOrNone);
      connections.merge(client, amount, Holdings::sumOrNone);
    }
  }

  private static @Nullable Long sumOrNone(long a, long b) {
    return a + b == 0 ? null : a + b;
  }

  public long total() {
    return total.get();
  }

  public long ofClient(ClientId client) {
    return clients.getOrDefault(client.name(), 0L);
  }

  public long ofConnection(ClientId client) {
    return connections.getOrDefault(client, 0L);
  }
}
