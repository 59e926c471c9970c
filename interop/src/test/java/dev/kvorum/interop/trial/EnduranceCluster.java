package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Settings;
import dev.kvorum.client.Users;
import dev.kvorum.rig.AnonymousPeak;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Network;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.TrustAll;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three voters and a read replica in network namespaces, with TLS, users, self-healing, a backup, quotas and the
/// console.
final class EnduranceCluster implements AutoCloseable {
  static final String FLOOD_PREFIX = "flood/";
  static final int FLOOD_KEYS_MAX = 1_000;
  static final int METRICS_PORT = 2381;

  private static final int VOTERS = 3;
  private static final int DEFAULT_MEBIBYTES = 512;
  private static final int FAILPOINT_PORT = 2382;
  private static final Map<String, String> USERS =
      Map.of(KubernetesClients.USER, KubernetesClients.PREFIX, RecipeClients.USER, RecipeClients.PREFIX);

  /// Each limit is low enough to be reached in the first minutes. From then on, no figure has a reason to grow.
  private static final List<String> LIMITS =
      List.of(
          "--snapshot-count=2000",
          "--snapshot-catchup-entries=300",
          "--max-wals=2",
          "--backup-snapshot-interval=1m",
          "--backup-retention=2m",
          "--backup-retention-count=2",
          "--auth-token-ttl=60",
          "--enable-log-rotation",
          "--log-rotation-config-json={\"maxsize\":1,\"maxbackups\":1}",
          "--audit-log-rotation-config-json={\"maxsize\":1,\"maxbackups\":1}");

  private final Network network = new Network(VOTERS + 1);
  private final HttpClient http =
      HttpClient.newBuilder().sslContext(TrustAll.context()).connectTimeout(Duration.ofSeconds(2)).build();
  private final Map<Node, AnonymousPeak> peaks = new HashMap<>();
  private final Trial.Stage stage;
  private final Conditions conditions;
  private final Cluster cluster;
  private final Authority authority;
  private final FaultyFileStore store;

  EnduranceCluster(Trial.Stage stage) throws IOException {
    this.stage = stage;
    conditions =
        stage.conditions().memoryBytes() > 0 ? stage.conditions() : Conditions.NONE.withMemory(DEFAULT_MEBIBYTES);
    List<String> addresses = IntStream.rangeClosed(0, VOTERS).mapToObj(i -> network.host(i).address()).toList();
    authority = new Authority(stage.directory(), addresses);
    store = FaultyFileStore.create(stage.directory().resolve("store"));
    cluster = new Cluster(stage.directory(), conditions, List.of(), network::host);
  }

  /// Returns when all members are healthy.
  void found(String javaOptions) throws IOException {
    Path quotas =
        Files.writeString(
            stage.directory().resolve("quotas.yaml"),
            """
            quotas:
              - {prefix: %s, keys: %d}
              - {prefix: %s, bytes: 1Gi, history: true}
            """
                .formatted(FLOOD_PREFIX, FLOOD_KEYS_MAX, KubernetesClients.PREFIX));
    for (int i = 0; i <= VOTERS; i++) {
      Node node = cluster.next(stage.program()).useClientTls();
      node.usePeerTls();
      cluster.nodes().add(node);
    }
    for (Node node : nodes()) {
      configure(node, quotas);
      node.setVariable("KVORUM_JAVA_OPTS", "-Dkvorum.failpoints=true " + javaOptions);
      start(node);
    }
    nodes().forEach(Node::awaitReady);
    addUsers();
    awaitHealthy();
  }

  private void configure(Node node, Path quotas) {
    node.configure(LIMITS);
    node.addFlags(authority.flags());
    node.addFlags(
        List.of(
            node == replica() ? "--read-replica" : "--self-heal",
            "--initial-cluster=" + Cluster.initialCluster(voters()),
            "--max-learners=2",
            "--backup-url=" + store.url(),
            "--backup-key-file=" + store.keyFile(),
            "--quota-file=" + quotas,
            "--enable-ui",
            "--enable-pprof",
            "--bcrypt-cost=4",
            "--listen-metrics-urls=" + url(node, METRICS_PORT),
            "--log-outputs=stderr," + logs(node).resolve("member.log"),
            "--audit-log-path=" + logs(node).resolve("audit.log")));
    node.setVariable("GOFAIL_HTTP", node.host().address() + ":" + FAILPOINT_PORT);
  }

  private void addUsers() {
    try (Etcd etcd = Etcd.connect(settings(List.of(steady())))) {
      Users users = etcd.users();
      for (String name : Stream.concat(Stream.of("root"), USERS.keySet().stream()).toList()) {
        users.add(name, Logins.PASSWORD);
        users.addRole(name);
        users.grantRole(name, name);
      }
      USERS.forEach(
          (name, prefix) ->
              users.grant(name, new Permission(Permission.Access.READ_AND_WRITE, KeyRange.prefix(prefix))));
      users.enableAuth();
    }
  }

  private Settings settings(List<Node> members) {
    return Settings.of(members.stream().map(Node::clientUrl).toArray(String[]::new)).caCertificate(authority.caFile());
  }

  /// A Java client, which the caller closes.
  Etcd connect(String user, List<Node> members) {
    return Etcd.connect(settings(members).user(user, Logins.PASSWORD).timeout(Duration.ofSeconds(10)));
  }

  Cluster cluster() {
    return cluster;
  }

  List<Node> nodes() {
    return cluster.nodes();
  }

  List<Node> voters() {
    return List.copyOf(nodes().subList(0, VOTERS));
  }

  /// The voter that is never restarted.
  Node steady() {
    return nodes().getFirst();
  }

  Node replica() {
    return nodes().getLast();
  }

  Network network() {
    return network;
  }

  Authority authority() {
    return authority;
  }

  FaultyFileStore store() {
    return store;
  }

  /// The directory of the rotated log and the audit log.
  static Path logs(Node node) {
    return node.log().resolveSibling("logs");
  }

  void start(Node node) {
    var _ = logs(node).toFile().mkdirs();
    node.start();
    AnonymousPeak old = peaks.put(node, new AnonymousPeak(node.pid()));
    if (old != null) {
      old.close();
    }
  }

  /// Waits until all members are ready and in their roles, and accept the token of their node's channel.
  void awaitHealthy() {
    for (Node node : nodes()) {
      Await.until(node + " is ready", Await.LONG.multipliedBy(2), () -> isReady(node));
    }
  }

  private boolean isReady(Node node) {
    requireRunning();
    try {
      var _ = diagnostics(node, "/readyz");
      if (node.status() == null) {
        node.logIn("root", Logins.PASSWORD);
      }
      StatusResponse status = node.status();
      return status != null && status.getIsLearner() == (node == replica()) && status.getErrorsCount() == 0;
    } catch (UncheckedIOException | StatusRuntimeException _) {
      Await.pause(200_000_000);
      return false;
    }
  }

  /// @throws Finding.Found if a member has exceeded its memory
  /// @throws RigException if a member has ended by itself
  void requireRunning() {
    for (Node node : nodes()) {
      node.requireNotEnded();
      long bytes = Objects.requireNonNull(peaks.get(node)).bytes();
      if (bytes > conditions.memoryBytes()) {
        throw new Finding.Found("memory", "%s had %,d bytes of anonymous resident memory".formatted(node, bytes));
      }
    }
  }

  /// A page of the metrics port.
  String diagnostics(Node node, String path) {
    return send(HttpRequest.newBuilder(URI.create(url(node, METRICS_PORT) + path)));
  }

  /// @param action in gofail's syntax
  void setFailpoint(Node node, String name, String action) {
    URI uri = URI.create(url(node, FAILPOINT_PORT) + "/" + name);
    var _ = send(HttpRequest.newBuilder(uri).PUT(HttpRequest.BodyPublishers.ofString(action)));
  }

  /// @return the body
  /// @throws UncheckedIOException unless the request succeeds
  String send(HttpRequest.Builder builder) {
    HttpRequest request = builder.version(HttpClient.Version.HTTP_1_1).timeout(Duration.ofSeconds(20)).build();
    try {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      if (response.statusCode() >= 300) {
        throw new IOException(request + ": " + response.statusCode() + " " + response.body());
      }
      return response.body();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted during " + request, e);
    }
  }

  private static String url(Node node, int port) {
    return "http://" + node.host().address() + ":" + port;
  }

  @Override
  public void close() {
    peaks.values().forEach(AnonymousPeak::close);
    http.shutdownNow();
    cluster.close();
    network.close();
  }
}
