package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.Member;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Three voters and a read replica with TLS, users, and a setting for each feature that only Kvorum has.
final class AllFeaturesCluster extends Cluster {
  /// It may hold one key.
  static final String LIMITED_PREFIX = "limited/";

  static final int QUOTA_BYTES = 8 << 20;

  private final Path directory;
  private final TlsFiles certificate;
  private final FaultyFileStore store;
  private final List<Node> voters;
  private final Map<Node, HealingReports> reports = new HashMap<>();

  AllFeaturesCluster(Path directory) throws IOException {
    super(directory, Conditions.NONE);
    this.directory = directory;
    certificate = TlsFiles.selfSigned(directory);
    store = FaultyFileStore.create(directory.resolve("backup"));
    Files.writeString(directory.resolve("quotas.yaml"), "quotas: [{prefix: " + LIMITED_PREFIX + ", keys: 1}]\n");
    Files.writeString(directory.resolve("jwt.key"), "0123456789abcdef".repeat(4));
    voters = Stream.generate(this::next).limit(3).toList();
  }

  private Node next() {
    Node node = next(Program.underTest()).useClientTls();
    node.usePeerTls();
    reports.put(node, new HealingReports(node, Ports.reserve()));
    return node;
  }

  FaultyFileStore store() {
    return store;
  }

  /// The last one has the highest `--leader-priority`.
  List<Node> voters() {
    return voters;
  }

  HealingReports reports(Node node) {
    return Objects.requireNonNull(reports.get(node));
  }

  /// The flags for this build.
  private List<String> flags(Node node) {
    List<String> flags = new ArrayList<>(reports(node).flags());
    flags.addAll(certificate.flags("--"));
    flags.addAll(certificate.mutualFlags("--peer-"));
    flags.addAll(
        List.of(
            "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + directory.resolve("jwt.key"), "--bcrypt-cost=4",
            "--initial-cluster=" + Cluster.initialCluster(voters), "--initial-cluster-state=auto",
            "--experimental-max-learners=2", "--snapshot-count=100", "--snapshot-catchup-entries=20",
            "--quota-backend-bytes=" + QUOTA_BYTES, "--compact-at-quota",
            "--quota-file=" + directory.resolve("quotas.yaml"), "--fair-admission=true", "--enable-ui",
            "--hash-compare-interval=1s", "--self-heal", "--self-heal-backoff=0s", "--cluster-commands",
            "--backup-url=" + store.url(), "--backup-key-file=" + store.keyFile(), "--backup-interval=200ms",
            "--backup-snapshot-interval=20s", "--backup-retention=7d", "--backup-buffer-bytes=16Mi"));
    flags.addAll(
        voters.contains(node)
            ? List.of("--backup-auto-restore", "--leader-priority=" + (node.equals(voters.getLast()) ? 1 : 0))
            : List.of("--read-replica"));
    return flags;
  }

  /// Starts the voters, and logs their channels in. These tokens have to stay valid with every program.
  ///
  /// @param change turns the flags for this build into those for `program`
  void foundVoters(Program program, UnaryOperator<List<String>> change) {
    nodes().addAll(voters);
    startVoters(program, change);
    etcdctl("user add root:" + Logins.PASSWORD);
    etcdctl("auth enable");
    voters.forEach(Logins::awaitRoot);
    awaitBackup();
  }

  void startVoters(Program program, UnaryOperator<List<String>> change) {
    voters.forEach(node -> launch(node, program, change));
    voters.forEach(this::awaitReady);
  }

  /// Starts a replica on an empty directory, and lets the clients use it.
  Node addReplica() {
    Node replica = next();
    start(replica, Program.underTest(), flags -> flags);
    Logins.awaitRoot(replica);
    replica.awaitReady();
    nodes().add(replica);
    return replica;
  }

  /// Empties all members, and waits until they have restored their backup, after its three minutes of silence.
  void loseAllVolumes() {
    HealingCluster.restartEmpty(nodes());
    Await.slowly(
        () -> "the backup is restored", Duration.ofMinutes(5), () -> reports(voters.getFirst()).count("restored") > 0);
    nodes().forEach(this::awaitReady);
    nodes().forEach(Logins::awaitRoot);
    nodes().forEach(Node::awaitReady);
  }

  void removeReplica(Node replica) {
    nodes().remove(replica);
    etcdctl("member remove " + Long.toHexString(replica.id()));
    replica.close();
  }

  /// Starts `program` on the directory of a stopped member, and waits until it is ready.
  void start(Node node, Program program, UnaryOperator<List<String>> change) {
    launch(node, program, change);
    awaitReady(node);
  }

  private void launch(Node node, Program program, UnaryOperator<List<String>> change) {
    node.exchange(program);
    node.configure(change.apply(flags(node)));
    node.start();
  }

  private void awaitReady(Node node) {
    Await.slowly(
        () -> node + " is ready",
        Await.LONG.multipliedBy(2),
        () -> {
          node.requireNotEnded();
          return reports(node).get("/readyz").status() == 200;
        });
  }

  /// Waits until the backup has a snapshot, and all that the leader has applied by now, unless etcd leads.
  void awaitBackup() {
    long begunNanos = System.nanoTime();
    Await.slowly(
        "the leader has shipped its log",
        () -> {
          Node node = leader();
          if (node.program().equals(RealPrograms.etcd())) {
            return true;
          }
          HealingReports leader = reports(node);
          double waitedSeconds = (System.nanoTime() - begunNanos) / 1e9;
          return leader.metric("kvorum_backup_lag_seconds") < waitedSeconds
              && leader.metric("kvorum_backup_last_snapshot_timestamp_seconds") > 0;
        });
  }

  /// Whether each member is a learner, by its ID.
  Map<Long, Boolean> membership() {
    MemberListRequest request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return Cluster.operator(leader()).memberList(request).getMembersList().stream()
        .collect(Collectors.toMap(Member::getID, Member::getIsLearner));
  }

  /// Runs `etcdctl` as root at the first voter. The command must succeed.
  String etcdctl(String arguments) {
    return Etcdctl.run(voters.getFirst(), credentials() + " " + arguments);
  }

  void saveSnapshot() {
    etcdctl("snapshot save " + directory.resolve("snapshot.db"));
  }

  /// Leaves out the findings that a busy machine, the leader transfers and the full prefix cause.
  DoctorRun doctor() {
    String ignored =
        "slow-disk,client-delayed,member-behind,timeouts-short,no-recent-backup,frequent-elections,prefix-quota-near";
    String endpoints = voters.stream().map(Node::clientUrl).collect(Collectors.joining(","));
    DoctorRun run = DoctorRun.of(directory, endpoints, credentials() + " --ignore=" + ignored);
    assertThat(run.output()).contains("Members up: %1$d of %1$d.".formatted(nodes().size()));
    return run;
  }

  private String credentials() {
    return "--cacert=" + certificate.certificate() + " --user=root:" + Logins.PASSWORD;
  }

  @Override
  public void close() {
    reports.keySet().forEach(Node::close);
  }
}
