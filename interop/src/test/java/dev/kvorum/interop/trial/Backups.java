package dev.kvorum.interop.trial;

import dev.kvorum.api.etcdserverpb.AuthEnableRequest;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.rig.Cluster;
import dev.kvorum.sim.Finding;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// A cluster with `--backup-url` runs under load through outages of the store and leader kills. Restores to
/// `times` random revisions must then serve what the cluster served at those revisions.
record Backups(StoreFactory stores) implements Trial {
  private static final int RESTORES_PER_KILL = 20;

  interface StoreFactory {
    FaultyStore create(Path directory) throws IOException, InterruptedException;
  }

  /// What the cluster has reported.
  private record Observed(List<ServedState> samples, BackupFaults.Outage outage, int kills) {}

  @Override
  public String run(Stage stage) throws IOException, InterruptedException {
    var _ = stage.tool("etcd"); // fails early without --tools
    stage.requireThreeMembers();
    try (FaultyStore store = stores.create(stage.directory().resolve("store"));
        Cluster cluster = stage.cluster(flags(stage, store), _ -> store.host())) {
      cluster.found(stage.programs(), _ -> {});
      enableAuth(cluster);
      Observed observed = injectFaults(stage, cluster, store);
      cluster.kill();
      return check(stage, cluster, store, observed);
    }
  }

  /// A run with few restores leaves out the slowest steps.
  private static boolean isFull(Stage stage) {
    return stage.times() >= RESTORES_PER_KILL;
  }

  private static List<String> flags(Stage stage, FaultyStore store) {
    return List.of(
        "--backup-url=" + store.url(),
        "--backup-key-file=" + Objects.toString(store.keyFile(), ""),
        "--backup-interval=200ms",
        "--backup-snapshot-interval=" + (isFull(stage) ? "4s" : "1s"),
        "--backup-buffer-bytes=" + BackupFaults.BUFFER_BYTES,
        "--bcrypt-cost=4");
  }

  private static void enableAuth(Cluster cluster) {
    var auth = AuthGrpc.newBlockingStub(Logins.withDeadline(cluster.leader().channel()));
    auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword(Logins.PASSWORD).build());
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    cluster.nodes().forEach(Logins::awaitRoot);
  }

  private static Observed injectFaults(Stage stage, Cluster cluster, FaultyStore store) {
    int kills = 1 + stage.times() / RESTORES_PER_KILL;
    int samplesPerPause = 1 + stage.times() / (kills + 1);
    BackupFaults.awaitShipped(cluster);
    try (SampledLoad load = new SampledLoad(cluster.leader(), stage.random().split())) {
      BackupFaults faults = new BackupFaults(cluster, store, load);
      faults.shortOutage();
      load.awaitSamples(samplesPerPause);
      BackupFaults.Outage outage = faults.overflowingOutage(stage.random(), isFull(stage));
      for (int round = 0; round < kills; round++) {
        load.awaitSamples(samplesPerPause);
        faults.killLeader(round);
      }
      List<ServedState> samples = load.finish();
      BackupFaults.awaitSnapshot(cluster);
      return new Observed(samples, outage, kills);
    }
  }

  private static String check(Stage stage, Cluster cluster, FaultyStore store, Observed observed) throws IOException {
    BackupTool tool = new BackupTool(stage.program().executable().resolveSibling("etcdutl"), store);
    List<BackupTool.Span> spans = tool.list();
    requireCoverage(spans, observed);
    List<ServedState> chosen = choose(observed.samples(), spans, stage);
    requireVariety(chosen);
    ServedState last = observed.samples().getLast();
    ServedState forEtcd = chosen.stream().filter(sample -> !sample.hasShortLease()).findFirst().orElse(last);
    long beforeGap = spans.get(spans.size() - 2).toRevision();

    RestoreChecks restores = new RestoreChecks(stage, tool);
    List<Runnable> checks = new ArrayList<>();
    checks.add(() -> requireOneGap(tool.verify(), spans.getFirst().toRevision()));
    checks.add(() -> restores.requireServedByEtcd(forEtcd));
    chosen.forEach(sample -> checks.add(() -> restores.requireServedByKvorum(sample)));
    checks.parallelStream().forEach(Runnable::run);
    if (store.keyFile() == null) {
      restores.requireLastSnapshotServedByEtcd(last);
    }
    if (isFull(stage)) {
      restores.requireRefused(beforeGap + 1, beforeGap);
      new RestoredCluster(cluster, tool).check(last, spans.getFirst().history());
    }
    return "%d restores match the cluster; %d revisions, %d samples, %d leader kills; one gap, from revision %d to %d"
        .formatted(
            chosen.size(), last.revision(), observed.samples().size(), observed.kills(), beforeGap,
            spans.getLast().fromRevision());
  }

  /// A snapshot from the beginning of the outage can be a third span, between the other two.
  private static void requireCoverage(List<BackupTool.Span> spans, Observed observed) {
    long last = observed.samples().getLast().revision();
    require(
        spans.size() >= 2
            && spans.stream().map(BackupTool.Span::history).distinct().count() == 1
            && spans.getFirst().fromRevision() == 1
            && spans.getFirst().covers(observed.outage().shippedBefore())
            && spans.getLast().covers(observed.outage().shippedAfter())
            && spans.getLast().toRevision() == last,
        "expected the revisions 1 to " + last + " with a gap within " + observed.outage() + ", but found " + spans);
  }

  private static void requireOneGap(List<String> gaps, long afterRevision) {
    require(
        gaps.size() == 1 && gaps.getFirst().startsWith("gap from revision " + afterRevision + " "),
        "expected one recorded gap, after revision " + afterRevision + ", but found " + gaps);
  }

  /// One random sample from each of `times` equal parts of the run, in random order.
  private static List<ServedState> choose(List<ServedState> samples, List<BackupTool.Span> spans, Stage stage) {
    List<ServedState> covered =
        samples.stream().filter(sample -> spans.stream().anyMatch(span -> span.covers(sample.revision()))).toList();
    List<ServedState> chosen = new ArrayList<>();
    for (long part = 0; part < stage.times(); part++) {
      int from = (int) (part * covered.size() / stage.times());
      int to = (int) ((part + 1) * covered.size() / stage.times());
      chosen.add(covered.get(stage.random().nextInt(from, to)));
    }
    Collections.shuffle(chosen, stage.random());
    return chosen;
  }

  /// Equal or empty samples would prove little.
  private static void requireVariety(List<ServedState> chosen) {
    Map<String, Stream<?>> aspects =
        Map.of(
            "keys", chosen.stream().map(ServedState::keys),
            "hashes", chosen.stream().map(ServedState::hash),
            "compactions", chosen.stream().map(ServedState::compactRevision),
            "leases with keys", chosen.stream().filter(ServedState::hasLeasedKey).map(ServedState::leases),
            "users and roles", chosen.stream().map(ServedState::auth));
    aspects.forEach(
        (name, values) -> require(values.distinct().count() > chosen.size() / 5, "too few samples differ in " + name));
    require(
        chosen.size() < 100 || chosen.stream().anyMatch(ServedState::hasShortLease),
        "no sample has a lease that expired later");
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new Finding.Found("backup", otherwise);
    }
  }
}
