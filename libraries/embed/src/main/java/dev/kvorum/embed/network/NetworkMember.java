package dev.kvorum.embed.network;

import dev.kvorum.env.World;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.Node;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.MemberSettings;
import dev.kvorum.server.ServerEnvironment;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.net.EventLoops;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// A member with the sockets of its configuration: peers, TLS, discovery, and any client and metrics listeners.
/// Thread-safe.
public final class NetworkMember implements AutoCloseable {
  /// The application has its own work for the other processors.
  private static final int THREADS_MAX = 2;

  private static final int HANDSHAKES_MAX = 256;

  private final EtcdServer server;
  private final NetworkThreads threads;
  private final LoopPause pause;
  private boolean closed;

  private NetworkMember(EtcdServer server, NetworkThreads threads, LoopPause pause) {
    this.server = server;
    this.pause = pause;
    this.threads = threads;
  }

  /// Binds the ports and starts the member, without waiting for its cluster. A start that fails or is interrupted
  /// leaves nothing running or bound. The caller ends `world` and `hashing` after [#close].
  ///
  /// @param threads returns the factory for a kind of threads, such as `connections` or `peers`
  /// @param onHalt see [dev.kvorum.node.NodeEnvironment]
  /// @throws IOException if a port or the data directory is in use, or the settings or the data cannot be used
  public static NetworkMember start(
      ServerConfig config,
      World world,
      MemoryBudget memory,
      Executor hashing,
      Function<String, ThreadFactory> threads,
      BiConsumer<String, Throwable> onHalt)
      throws IOException {
    return start(config, MemberSettings.ofNode(config), world, memory, hashing, threads, onHalt);
  }

  /// The same with other settings for the node than those of `config`, such as smaller files for a disk in memory.
  public static NetworkMember start(
      ServerConfig config,
      NodeSettings settings,
      World world,
      MemoryBudget memory,
      Executor hashing,
      Function<String, ThreadFactory> threads,
      BiConsumer<String, Throwable> onHalt)
      throws IOException {
    int count = Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors());
    NetworkThreads owned = new NetworkThreads(threads);
    try {
      EventLoops connections = owned.newLoops("connections", count);
      ServerEnvironment environment =
          new ServerEnvironment(
              world, memory, hashing, connections, owned.newLoops("peers", 1),
              owned.newHandshakes(count, HANDSHAKES_MAX));
      return new NetworkMember(
          EtcdServer.start(config, settings.withoutLockWait(), environment, onHalt::accept), owned,
          new LoopPause(connections));
    } catch (IOException | RuntimeException | Error e) {
      owned.close();
      throw e;
    }
  }

  public Node node() {
    return server.node();
  }

  /// Starts to accept clients on the client listeners. Call it when the node is ready. It does nothing after [#close].
  public synchronized void serveClients() {
    if (!closed) {
      server.acceptClients();
    }
  }

  /// Stops or continues all reading and writing on the connections of clients.
  public synchronized void setPaused(boolean paused) {
    pause.set(paused && !closed);
  }

  /// The URLs of the client listeners, with the ports that were bound. Unix sockets are not among them.
  public List<URI> clientUrls() {
    return server.clientUrls();
  }

  /// Stops the member, closes its sockets and waits for the end of their threads. A second call does nothing.
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      pause.set(false);
      try (threads) {
        server.stop();
      }
    }
  }
}
