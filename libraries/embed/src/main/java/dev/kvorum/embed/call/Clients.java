package dev.kvorum.embed.call;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.rpc.Calls;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// The open in-process clients of one cluster. Thread-safe.
public final class Clients {
  /// As a client over the network has it by default.
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

  private final ClientScheduler scheduler;
  /// A shared client has its route as the key.
  private final Map<Object, Etcd> open = new LinkedHashMap<>();
  private boolean isClosed;

  public Clients(ClientScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// The same client for the same route, until the application closes that client.
  public synchronized Etcd shared(Route route) {
    Etcd known = open.get(route);
    return known == null ? add(route, route, calls -> calls) : known;
  }

  public Etcd create(Route route) {
    return add(new Object(), route, calls -> calls);
  }

  public Etcd create(Route route, String user, String password) {
    return add(new Object(), route, calls -> new PasswordCalls(calls, scheduler, user, password));
  }

  private synchronized Etcd add(Object key, Route route, UnaryOperator<Calls> login) {
    if (isClosed) {
      throw new IllegalStateException("this Kvorum is closed");
    }
    Calls calls = login.apply(new LocalCalls(route, scheduler, () -> remove(key)));
    Etcd client = Etcd.over(calls, scheduler, REQUEST_TIMEOUT);
    open.put(key, client);
    return client;
  }

  private synchronized void remove(Object key) {
    open.remove(key);
  }

  public void close() {
    List<Etcd> clients;
    synchronized (this) {
      isClosed = true;
      clients = List.copyOf(open.values());
    }
    clients.forEach(Etcd::close);
  }
}
