package dev.kvorum.client.rpc;

import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.testing.Tier;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A server of ours in this process, on free ports of the loopback.
record LocalServer(EtcdServer served, String scheme) implements AutoCloseable {
  /// @param more flags
  static LocalServer start(Path directory, String... more) throws Exception {
    return start("http", directory, more);
  }

  static LocalServer start(String scheme, Path directory, String... more) throws Exception {
    String clients = scheme + "://127.0.0.1:0";
    String peers = "http://127.0.0.1:0";
    List<String> flags =
        new ArrayList<>(
            List.of(
                "--name=m", "--data-dir=" + directory.resolve("data"), "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients, "--listen-peer-urls=" + peers,
                "--initial-advertise-peer-urls=" + peers));
    flags.add("--unsafe-no-fsync=" + (Tier.current() != Tier.LONG)); // a leader resigns over a slow sync
    flags.addAll(List.of(more));
    if (!(Arguments.read("etcd", flags, Map.of(), () -> "") instanceof StartRequest.Serve request)) {
      throw new IllegalArgumentException("flags: " + flags);
    }
    EtcdServer server = EtcdServer.start(request.config(), (what, cause) -> {});
    server.whenReady().get(30, TimeUnit.SECONDS);
    server.serveClients();
    return new LocalServer(server, scheme);
  }

  String endpoint() {
    InetSocketAddress address = served.clientAddresses().get(0);
    return scheme + "://127.0.0.1:" + address.getPort();
  }

  @Override
  public void close() {
    served.stop();
  }
}
