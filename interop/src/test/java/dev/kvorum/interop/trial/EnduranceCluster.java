package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Settings;
import dev.kvorum.client.Users;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Http;
import dev.kvorum.rig.Network;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.rig.TrustAll;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three voters and a read replica in network namespaces, with TLS, users, self-healing, a backup, quotas and the
/// console.
final class EnduranceCluster extends Cluster {
  static final String FLOOD_PREFIX = "flood/";
  static final int FLOOD_KEYS_MAX = 1_000;
  static final int METRICS_PORT = 2381;

  static final int VOTERS = 3;
  private static final int DEFAULT_MEBIBYTES = 512;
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

  private final Network network;
  private final HttpClient http =
      HttpClient.newBuilder().sslContext(TrustAll.context()).connectTimeout(Duration.ofSeconds(2)).build();
  private final Trial.Stage stage;
  private final TlsFiles certificates;
  private final FaultyFileStore store;

  /// @param network with a host for each voter and for the replica
  EnduranceCluster(Trial.Stage stage, Network network) throws IOException {
    super(stage.directory(), conditions(stage), List.of(), network::host);
    this.stage = stage;
    this.network = network;
    certificates = TlsFiles.withAuthority(stage.directory());
    var _ = renewCertificate();
    store = FaultyFileStore.create(stage.directory().resolve("store"));
  }

  private static Conditions conditions(Trial.Stage stage) {
    return stage.conditions().memoryBytes() > 0 ? stage.conditions() : Conditions.NONE.withMemory(DEFAULT_MEBIBYTES);
  }

  /// @return the new certificate of all members, in DER
  byte[] renewCertificate() {
    return certificates.issue(IntStream.rangeClosed(0, VOTERS).mapToObj(i -> network.host(i).address()).toList());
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
      Node node = next(stage.program()).useClientTls();
      node.usePeerTls();
      nodes().add(node);
    }
    for (Node node : nodes()) {
      setFlags(node, quotas);
      node.enableFailpoints();
      node.addJavaOptions(javaOptions);
      node.trackMemory();
      Files.createDirectories(logs(node));
      node.start();
    }
    nodes().forEach(Node::awaitReady);
    addUsers();
    awaitHealthy();
  }

  private void setFlags(Node node, Path quotas) {
    node.configure(LIMITS);
    node.addFlags(certificates.flags("--"));
    node.addFlags(certificates.mutualFlags("--peer-"));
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
            "--listen-metrics-urls=" + metricsUrl(node),
            "--log-outputs=stderr," + logs(node).resolve("member.log"),
            "--audit-log-path=" + logs(node).resolve("audit.log")));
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
    String[] endpoints = members.stream().map(Node::clientUrl).toArray(String[]::new);
    return Settings.of(endpoints).caCertificate(certificates.authority());
  }

  /// A Java client, which the caller closes.
  Etcd connect(String user, List<Node> members) {
    return Etcd.connect(settings(members).user(user, Logins.PASSWORD).timeout(Duration.ofSeconds(10)));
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

  FaultyFileStore store() {
    return store;
  }

  /// The directory of the rotated log and the audit log.
  static Path logs(Node node) {
    return node.log().resolveSibling("logs");
  }

  /// Waits until all members are ready and in their roles, and accept the token of their node's channel.
  void awaitHealthy() {
    for (Node node : nodes()) {
      Await.slowly(() -> node + " is ready", Await.LONG.multipliedBy(2), () -> isReady(node));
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
      return false;
    }
  }

  /// @throws Finding.Found if a member has exceeded its memory
  /// @throws RigException if a member has ended by itself
  void requireRunning() {
    for (Node node : nodes()) {
      node.requireNotEnded();
      long bytes = node.anonymousPeakBytes();
      if (bytes > conditions(stage).memoryBytes()) {
        throw new Finding.Found("memory", "%s had %,d bytes of anonymous resident memory".formatted(node, bytes));
      }
    }
  }

  /// A page of the metrics port.
  String diagnostics(Node node, String path) {
    return Http.get(metricsUrl(node) + path).requireBody();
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

  private static String metricsUrl(Node node) {
    return "http://" + node.host().address() + ":" + METRICS_PORT;
  }

  @Override
  public void close() {
    http.shutdownNow();
    super.close();
  }
}
