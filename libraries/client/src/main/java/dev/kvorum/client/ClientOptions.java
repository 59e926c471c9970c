package dev.kvorum.client;

import dev.kvorum.client.rpc.ClusterSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The optional behaviour of a client, for [Etcd#connect(Settings, ClientOptions)]. Immutable: each method returns a
/// changed copy.
///
/// ```java
/// Etcd.connect(settings, ClientOptions.defaults().namespace("orders/").listener(metrics))
/// ```
public final class ClientOptions {
  private static final ClientOptions DEFAULTS = new ClientOptions(Namespace.ROOT, null, List.of(), true);

  private record KeepAlive(Duration time, Duration timeout) {}

  private final Namespace namespace;
  private final @Nullable KeepAlive keepAlive;
  private final List<ClientListener> listeners;
  private final boolean logs;

  private ClientOptions(
      Namespace namespace, @Nullable KeepAlive keepAlive, List<ClientListener> listeners, boolean logs) {
    this.namespace = namespace;
    this.keepAlive = keepAlive;
    this.listeners = listeners;
    this.logs = logs;
  }

  /// No namespace, no listener, logging, a keep-alive time of 10 seconds and a keep-alive timeout of 6 seconds.
  public static ClientOptions defaults() {
    return DEFAULTS;
  }

  /// Puts the whole client into a namespace, as [Etcd#namespace(String)] does for a view.
  public ClientOptions namespace(String prefix) {
    return new ClientOptions(new Namespace(Bytes.of(prefix)), keepAlive, listeners, logs);
  }

  Namespace namespace() {
    return namespace;
  }

  /// Sets the HTTP/2 pings that detect a dead connection. They are unrelated to the renewal of leases.
  ///
  /// A server ends a connection that pings more often than its `--grpc-keepalive-min-time`. The client then doubles
  /// `time`. Connections without requests or watches get no regular pings, because etcd refuses these.
  ///
  /// @param time the silence after which the client pings; raised to 10 seconds, as in gRPC; zero for no regular pings
  /// @param timeout how long the client waits for the reply before it closes the connection
  /// @throws IllegalArgumentException if `time` is negative or `timeout` is not positive
  public ClientOptions keepAlive(Duration time, Duration timeout) {
    if (time.isNegative()) {
      throw new IllegalArgumentException("the keep-alive time must not be negative, but is " + time);
    }
    return new ClientOptions(namespace, new KeepAlive(time, Settings.checkedTimeout(timeout)), listeners, logs);
  }

  /// Adds a listener to those of earlier calls.
  public ClientOptions listener(ClientListener listener) {
    List<ClientListener> all = new ArrayList<>(listeners);
    all.add(Objects.requireNonNull(listener, "listener"));
    return new ClientOptions(namespace, keepAlive, List.copyOf(all), logs);
  }

  /// Logs nothing about connections, retries, leases and [ClientListener]s. This suits a client that expects failures,
  /// such as a probe of a starting server.
  public ClientOptions withoutLogging() {
    return new ClientOptions(namespace, keepAlive, listeners, false);
  }

  ClusterSettings applyTo(ClusterSettings settings) {
    return keepAlive == null ? settings : settings.withKeepAlive(keepAlive.time(), keepAlive.timeout());
  }

  Telemetry telemetry(Scheduler scheduler) {
    return new Telemetry(scheduler, logs ? new ClientLog(scheduler) : null, listeners);
  }
}
