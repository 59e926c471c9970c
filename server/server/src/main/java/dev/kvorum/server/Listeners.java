package dev.kvorum.server;

import dev.kvorum.server.config.GoPath;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.metrics.ProcessMetrics;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.Listener;
import io.netty.channel.ChannelPipeline;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All listening sockets of a server. They are bound first, so that a port in use is reported before any file is
/// written.
final class Listeners {
  private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

  private final List<Listener> all = new ArrayList<>();
  private final Port peers;
  private final Port clients;
  private final Port clientHttp;
  private final Port metrics;

  /// An address, and the URLs that name it: mostly one, but `http` and `https` may share it.
  private record Binding(Listener listener, List<GoUrl> urls) {
    /// For the log: the port, or the file of a unix socket.
    String name() {
      return listener.isPort() ? NetUtil.toSocketAddressString(listener.address()) : urls.getFirst().address();
    }
  }

  /// The addresses of one service, in the configured order.
  record Port(List<Binding> bindings, Connections connections) {
    /// @param entrance chosen by the URLs of an address
    void serve(Function<List<GoUrl>, Entrance> entrance, Consumer<ChannelPipeline> service) {
      bindings.forEach(binding -> binding.listener.serve(entrance.apply(binding.urls), service));
    }

    /// Says that clients are served.
    void log(String traffic) {
      for (Binding binding : bindings) {
        LOG.info("ready to serve client requests");
        for (GoUrl url : binding.urls) {
          LOG.atInfo()
              .addKeyValue("traffic", traffic)
              .addKeyValue("address", binding.name())
              .log(
                  url.isSecure()
                      ? "serving client traffic securely"
                      : "serving client traffic insecurely; this is strongly discouraged!");
        }
      }
    }

    /// Of its ports; unix sockets are not among them.
    List<InetSocketAddress> addresses() {
      return bindings.stream().map(Binding::listener).filter(Listener::isPort).map(Listener::address).toList();
    }

    /// Of its ports, with the numbers that were bound.
    List<URI> urls() {
      List<URI> urls = new ArrayList<>();
      for (Binding binding : bindings) {
        if (binding.listener.isPort()) {
          binding.urls.forEach(url -> urls.add(URI.create((url.isSecure() ? "https://" : "http://") + binding.name())));
        }
      }
      return urls;
    }

    /// All of them, for the log.
    List<String> names() {
      return bindings.stream().map(Binding::name).toList();
    }

    void pause() {
      bindings.forEach(binding -> binding.listener.pause());
    }

    /// Stops accepting connections.
    void refuse() {
      bindings.forEach(binding -> binding.listener.refuse());
    }
  }

  /// @param loops for all ports except the peer port
  /// @throws IOException with etcd's message when an address cannot be bound; all addresses are released then
  Listeners(ServerConfig.Listeners config, EventLoops loops, EventLoops ofPeers) throws IOException {
    Connections ofClients = Connections.within(ProcessMetrics.maxFiles());
    try {
      boolean shared = config.reusePort();
      this.peers = bind(config.peer(), ofPeers, Connections.unlimited(), shared);
      this.clients = bind(config.client(), loops, ofClients, shared);
      this.clientHttp = bind(config.clientHttp(), loops, ofClients, shared);
      this.metrics = bind(config.metrics(), loops, Connections.unlimited(), shared);
    } catch (IOException | RuntimeException e) {
      stop();
      throw e;
    }
  }

  private Port bind(List<GoUrl> urls, EventLoops loops, Connections connections, boolean shared)
      throws IOException {
    Map<String, List<GoUrl>> byAddress = new LinkedHashMap<>();
    for (GoUrl url : urls) {
      String free = url.port().equals("0") ? url.text() : ""; // each such URL gets a port of its own
      byAddress.computeIfAbsent(url.address() + free, none -> new ArrayList<>()).add(url);
    }
    List<Binding> bindings = new ArrayList<>();
    for (List<GoUrl> same : byAddress.values()) {
      SocketAddress address = addressOf(same.getFirst());
      try {
        Listener bound = Listener.bind(address, loops, connections, shared);
        all.add(bound);
        bindings.add(new Binding(bound, same));
      } catch (IOException e) {
        throw FailureText.cannotListen(address, e);
      }
    }
    return new Port(bindings, connections);
  }

  private static SocketAddress addressOf(GoUrl url) throws IOException {
    if (url.isUnix()) {
      return socketFile(url.address());
    }
    try {
      int port = url.port().isEmpty() ? 0 : Integer.parseInt(url.port());
      return new InetSocketAddress(url.host(), port);
    } catch (IllegalArgumentException e) {
      throw new IOException("listen tcp: address " + url.port() + ": invalid port", e);
    }
  }

  /// A killed server leaves its socket file behind, which would prevent the bind.
  private static UnixDomainSocketAddress socketFile(String name) throws IOException {
    try {
      UnixDomainSocketAddress address = UnixDomainSocketAddress.of(GoPath.of(name));
      Files.deleteIfExists(address.getPath());
      return address;
    } catch (ValueException e) {
      throw new IOException("listen unix " + name + ": " + e.getMessage(), e);
    }
  }

  Port peers() {
    return peers;
  }

  Port clients() {
    return clients;
  }

  /// The separate HTTP port, usually without addresses. If it has any, [#clients] serves no HTTP.
  Port clientHttp() {
    return clientHttp;
  }

  Port metrics() {
    return metrics;
  }

  private void stop() {
    all.forEach(Listener::stop);
  }

  /// Releases all addresses and closes all connections.
  void end() {
    stop();
    for (Port port : List.of(peers, clients, clientHttp, metrics)) {
      port.connections().cutAll();
    }
  }
}
