package dev.kvorum.embed.network;

import dev.kvorum.node.Node;
import dev.kvorum.server.ClientServices;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.metrics.ProcessMetrics;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.Listener;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;

/// A loopback port for the clients of one member, without TLS. It stays bound while the member restarts, so no other
/// program can take it. Thread-safe.
public final class ClientPort implements AutoCloseable {
  private static final String HOST = "127.0.0.1";

  private final ServerConfig config;
  private final NetworkThreads threads;
  private final Connections connections = Connections.within(ProcessMetrics.maxFiles());
  private final Listener listener;
  private final LoopPause pause;
  private boolean closed;

  private ClientPort(ServerConfig config, NetworkThreads threads) throws IOException {
    this.config = config;
    this.threads = threads;
    EventLoops loops = threads.newLoops("connections", 1);
    this.pause = new LoopPause(loops);
    this.listener = Listener.bind(new InetSocketAddress(HOST, 0), loops, connections);
    listener.serve(Entrance.OPEN, ClientPort::reset);
  }

  /// Binds a free port. It refuses connections until [#serve].
  ///
  /// @param threads returns the factory for a kind of threads, such as `connections`
  public static ClientPort open(ServerConfig config, Function<String, ThreadFactory> threads) throws IOException {
    NetworkThreads owned = new NetworkThreads(threads);
    try {
      return new ClientPort(config, owned);
    } catch (IOException | RuntimeException | Error e) {
      owned.close();
      throw e;
    }
  }

  public URI url() {
    return URI.create("http://" + HOST + ":" + listener.address().getPort());
  }

  /// Serves gRPC, the JSON gateway and the HTTP pages of `node` to new connections.
  ///
  /// @param workers the threads that render `/metrics`
  /// @throws IllegalStateException after [#close]
  public synchronized void serve(Node node, Executor workers) {
    if (closed) {
      throw new IllegalStateException("the client port " + url() + " is closed");
    }
    ClientServices.addServerMetrics(config, node);
    listener.serve(Entrance.OPEN, new ClientServices(config, node, workers)::serveGrpcAndHttp);
  }

  /// Stops or continues all reading and writing. A pause also ends with [#refuse].
  public synchronized void setPaused(boolean paused) {
    pause.set(paused && !closed);
  }

  /// Closes the open connections, and resets new ones until the next [#serve]. It does nothing after [#close].
  public synchronized void refuse() {
    if (!closed) {
      listener.serve(Entrance.OPEN, ClientPort::reset);
      connections.cutOpen(); // first, so that a request that has waited in a pause is not answered
      pause.set(false);
      connections.cutOpenAndWait();
    }
  }

  private static void reset(ChannelPipeline connection) {
    connection.channel().config().setOption(ChannelOption.SO_LINGER, 0);
    connection.close();
  }

  /// Releases the port, closes the connections and waits for the end of the threads. A second call does nothing.
  @Override
  public synchronized void close() {
    if (!closed) {
      try (threads) {
        refuse();
        closed = true;
        listener.stop();
      }
    }
  }
}
