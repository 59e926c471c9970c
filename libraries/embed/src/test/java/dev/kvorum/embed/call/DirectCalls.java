package dev.kvorum.embed.call;

import dev.kvorum.client.rpc.Calls;

/// The transport of an in-process client, for RPCs and tokens that the client does not offer.
public final class DirectCalls {
  private DirectCalls() {}

  public static Calls to(Route route, ClientScheduler scheduler) {
    return new LocalCalls(route, scheduler, () -> {});
  }

  /// Logs in, and again whenever the token has expired.
  public static Calls as(String user, String password, Calls calls, ClientScheduler scheduler) {
    return new PasswordCalls(calls, scheduler, user, password);
  }
}
