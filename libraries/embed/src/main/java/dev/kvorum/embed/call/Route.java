package dev.kvorum.embed.call;

import dev.kvorum.client.rpc.CallException;

/// Chooses the member for each call of a client. Thread-safe, and does not block.
@FunctionalInterface
public interface Route {
  /// @throws CallException with `UNAVAILABLE` if no member takes calls now
  LocalEndpoint endpoint() throws CallException;
}
