package dev.kvorum.server;

import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.node.InMemoryNode;
import dev.kvorum.node.Node;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.server.tls.MemberTls;
import dev.kvorum.server.tls.ThrowAwayIdentity;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Servers that keep their files in memory and listen on free loopback ports. They share no data, thread, key, metric
/// or memory budget with the member that they are modelled on, but a request to them runs the same code.
public final class ThrowAwayCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final long CAMPAIGN_EVERY_MILLIS = 20;

  private final SharedResources shared;
  private final @Nullable ThrowAwayIdentity identity;
  private final boolean secureClients;
  private final boolean securePeers;
  private final List<Listeners> listeners = new ArrayList<>();
  private final List<EtcdServer> servers = new ArrayList<>();

  private ThrowAwayCluster(EtcdServer model) throws IOException {
    ServerConfig.Listeners urls = model.config().listeners();
    this.secureClients = urls.client().stream().anyMatch(GoUrl::isSecure);
    this.securePeers = urls.peer().stream().anyMatch(GoUrl::isSecure);
    this.identity = secureClients || securePeers ? model.tls().newThrowAwayIdentity() : null;
    this.shared = SharedResources.throwAway();
  }

  /// Starts one server if `model` is alone, and otherwise a leader and a follower. They use TLS where `model` does.
  ///
  /// @throws CancellationException if `wanted` stops holding between two steps of the start
  public static ThrowAwayCluster like(EtcdServer model, BooleanSupplier wanted)
      throws IOException, InterruptedException {
    ThrowAwayCluster cluster = new ThrowAwayCluster(model);
    try {
      cluster.start(Math.min(2, model.member().membership().members().size()), wanted);
      return cluster;
    } catch (IOException | InterruptedException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private void start(int size, BooleanSupplier wanted) throws IOException, InterruptedException {
    StringJoiner members = new StringJoiner(",");
    for (int i = 0; i < size; i++) {
      listeners.add(new Listeners(config(i, 0, "").listeners(), shared.connections(), shared.peers()));
      members.add(name(i) + "=" + url(securePeers, peerPort(i)));
    }
    for (int i = 0; i < size; i++) {
      require(wanted);
      servers.add(startServer(config(i, peerPort(i), members.toString()), listeners.get(i)));
    }
    for (EtcdServer server : servers) {
      awaitReady(server, wanted);
      server.serveClients();
    }
  }

  private static void require(BooleanSupplier wanted) {
    if (!wanted.getAsBoolean()) {
      throw new CancellationException();
    }
  }

  private int peerPort(int index) {
    return listeners.get(index).peers().addresses().getFirst().getPort();
  }

  private static String name(int index) {
    return "throw-away-" + index;
  }

  private static String url(boolean secure, int port) {
    return (secure ? "https://" : "http://") + HOST + ":" + port;
  }

  /// The election timeout is long, because a JVM that is compiling can be slow.
  private ServerConfig config(int index, int peerPort, String members) {
    String client = url(secureClients, 0);
    String peer = url(securePeers, peerPort);
    List<String> flags =
        List.of(
            "--name=" + name(index), "--data-dir=/" + name(index), "--listen-client-urls=" + client,
            "--advertise-client-urls=" + client, "--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer,
            "--initial-cluster=" + (members.isEmpty() ? name(index) + "=" + peer : members),
            "--auto-tls=" + secureClients, "--peer-auto-tls=" + securePeers, "--election-timeout=10000",
            "--snapshot-count=1000", "--snapshot-catchup-entries=100");
    if (Arguments.read("etcd", flags, Map.of(), () -> "") instanceof StartRequest.Serve serve) {
      return serve.config();
    }
    throw new IllegalStateException("these flags start no server: " + flags);
  }

  private EtcdServer startServer(ServerConfig config, Listeners bound) throws IOException {
    NodeSettings settings = NodeSettings.of(InMemoryNode.fitted(MemberSettings.of(config)));
    MemberTls tls =
        identity == null
            ? new MemberTls(config, shared.handshakes())
            : new MemberTls(config, shared.handshakes(), identity);
    FirstStart founding = FirstStart.founding(settings.member());
    ServerEnvironment environment = shared.environment();
    Node node =
        EtcdServer.startNode(config, settings, bound, tls, (what, cause) -> {}, environment, dialling -> founding);
    return new EtcdServer(config, bound, tls, node, environment);
  }

  private void awaitReady(EtcdServer server, BooleanSupplier wanted) throws IOException, InterruptedException {
    for (long waited = 0; waited < TIMEOUT_MILLIS; waited += CAMPAIGN_EVERY_MILLIS) {
      require(wanted);
      servers.getFirst().member().campaignIfLeaderless();
      try {
        server.whenReady().get(CAMPAIGN_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException notYet) {
        continue;
      } catch (ExecutionException e) {
        throw new IOException("a throw-away member stopped", e.getCause());
      }
    }
    throw new IOException("the throw-away cluster elected no leader");
  }

  /// Connects to a client port. Consecutive numbers go to the servers in turn.
  public Socket connect(int number) throws IOException {
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      socket.connect(servers.get(number % servers.size()).clientAddresses().getFirst(), TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.setTcpNoDelay(true);
      return identity != null && secureClients ? secure(socket, identity) : socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static Socket secure(Socket socket, ThrowAwayIdentity identity) throws IOException {
    SSLSocket secured =
        (SSLSocket) identity.newClientContext().getSocketFactory().createSocket(socket, HOST, socket.getPort(), true);
    SSLParameters parameters = secured.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    secured.setSSLParameters(parameters);
    return secured;
  }

  /// The revision of the first server's store.
  public long revision() {
    return servers.getFirst().member().currentRevision();
  }

  /// Stops the follower first, so that the leader has no member to transfer its leadership to.
  @Override
  public void close() {
    servers.reversed().forEach(EtcdServer::stop);
    listeners.forEach(Listeners::end);
    shared.endEventLoops();
  }
}
