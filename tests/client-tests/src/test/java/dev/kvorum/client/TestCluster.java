package dev.kvorum.client;

import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Servers in this process that form a cluster, on ports that they find free again when they are started anew.
final class TestCluster implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 60;

  private final Path directory;
  private final List<Integer> clientPorts = new ArrayList<>();
  private final List<Integer> peerPorts = new ArrayList<>();
  private final EtcdServer[] servers;

  private TestCluster(Path directory, int size) {
    this.directory = directory;
    this.servers = new EtcdServer[size];
    for (int i = 0; i < size; i++) {
      clientPorts.add(Ports.reserve());
      peerPorts.add(Ports.reserve());
    }
  }

  static TestCluster start(Path directory, int size) throws Exception {
    TestCluster cluster = new TestCluster(directory, size);
    for (int i = 0; i < size; i++) {
      cluster.begin(i);
    }
    for (int i = 0; i < size; i++) {
      cluster.awaitReady(i);
    }
    return cluster;
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  private void begin(int member) throws IOException {
    String founders =
        IntStream.range(0, servers.length)
            .mapToObj(i -> "m" + i + "=" + url(peerPorts.get(i)))
            .collect(Collectors.joining(","));
    String clientUrl = url(clientPorts.get(member));
    String peerUrl = url(peerPorts.get(member));
    List<String> words =
        List.of(
            "--name=m" + member, "--data-dir=" + directory.resolve("m" + member), "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl, "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl, "--initial-cluster=" + founders,
            "--heartbeat-interval=50", "--election-timeout=500",
            "--unsafe-no-fsync=" + (Tier.current() != Tier.LONG)); // a leader resigns over a slow sync
    StartRequest request = Arguments.read("etcd", words, Map.of(), () -> "");
    servers[member] = EtcdServer.start(((StartRequest.Serve) request).config(), (what, cause) -> {});
  }

  private void awaitReady(int member) throws Exception {
    servers[member].whenReady().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    servers[member].serveClients();
  }

  void stop(int member) {
    servers[member].stop();
  }

  void startAgain(int member) throws Exception {
    begin(member);
    awaitReady(member);
  }

  String[] endpoints() {
    return clientPorts.stream().map(TestCluster::url).toArray(String[]::new);
  }

  @Override
  public void close() {
    for (EtcdServer server : servers) {
      server.stop();
    }
  }
}
