package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.AlarmType;
import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.SeededTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Provokes the findings of `etcdctl doctor` in processes of Kvorum and of etcd, and runs the printed commands.
/// `DiagnosisTest` provokes the findings that take hours.
class DoctorTrialTest {
  private static final Program OURS = Program.underTest();
  private static final Program ETCD = RealPrograms.etcd();

  /// The disk of a busy test machine can really be slow.
  private static final String ANY_DISK = "--ignore=slow-disk";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  static List<Program> programs() {
    return List.of(OURS, ETCD);
  }

  private DoctorRun doctor(Node node) {
    return DoctorRun.of(directory, node.clientUrl(), ANY_DISK);
  }

  private DoctorRun await(Node node, String code) {
    return await(node, code, Duration.ofMinutes(2));
  }

  private DoctorRun await(Node node, String code, Duration limit) {
    List<DoctorRun> runs = new ArrayList<>();
    Await.until(
        "doctor finds " + code,
        limit,
        () -> {
          Await.pause(runs.isEmpty() ? 0 : 1_000_000_000);
          runs.add(DoctorRun.of(directory, node.clientUrl(), ""));
          return runs.getLast().codes().contains(code);
        });
    return runs.getLast();
  }

  private static void put(Node node, int times, int bytes) {
    for (int i = 0; i < times; i++) {
      node.put("k", bytes);
    }
  }

  @CiTier
  @ParameterizedTest
  @MethodSource("programs")
  void theCommandForAFullDatabaseMakesItWritable(Program program) {
    try (Cluster cluster = Cluster.start(directory, List.of(program), "--quota-backend-bytes=4000000")) {
      Node node = cluster.leader();
      assertThat(doctor(node).codes()).isEmpty();
      assertThatThrownBy(() -> put(node, 10_000, 15_000)).hasMessageContaining("database space exceeded");
      DoctorRun full = doctor(node);
      assertThat(full.codes()).containsExactly("nospace-alarm", "no-compaction");
      full.follow("nospace-alarm");
      put(node, 1, 15_000);
      assertThat(doctor(node).codes()).isEmpty();
    }
  }

  @LongTier
  @ParameterizedTest
  @MethodSource("programs")
  void onlyEtcdNeedsADefragmentationAfterTheCompaction(Program program) {
    try (Cluster cluster = Cluster.start(directory, List.of(program), "--quota-backend-bytes=20000000")) {
      Node node = cluster.leader();
      put(node, 1_030, 16_000);
      await(node, "quota-near").follow("no-compaction");
      put(node, 1, 1);
      if (program.equals(ETCD)) {
        DoctorRun compacted = doctor(node);
        assertThat(compacted.command("quota-near")).endsWith("defrag").doesNotContain("compaction");
        compacted.follow("quota-near");
      }
      assertThat(doctor(node).codes()).isEmpty();
    }
  }

  @LongTier
  @ParameterizedTest
  @MethodSource("programs")
  void aClusterIsHealthyUnderLoadUntilMembersFail(Program program) {
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, program))) {
      Node leader = cluster.leader();
      try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
        var load = Stream.generate(() -> CompletableFuture.runAsync(() -> put(leader, 700, 256), writers));
        CompletableFuture<Void> all = CompletableFuture.allOf(load.limit(32).toArray(CompletableFuture<?>[]::new));
        while (!all.isDone()) {
          assertThat(DoctorRun.of(directory, leader.clientUrl(), "").codes()).isEmpty();
        }
        all.join();
      }
      cluster.follower().kill();
      assertThat(await(leader, "member-down").codes()).containsExactly("member-down");
      cluster.follower().kill();
      assertThat(await(leader, "no-quorum").codes()).containsExactly("no-quorum", "member-down", "member-down");
    }
  }

  @LongTier
  @ParameterizedTest
  @MethodSource("programs")
  void aMissingLeaderIsFoundAlthoughItPreventsTheLogin(Program program) {
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(2, program))) {
      Node node = cluster.leader();
      List.of("user add root:pw", "auth enable").forEach(command -> Etcdctl.run(node, command));
      cluster.allExcept(node).forEach(Node::kill);

      String line = "etcdctl doctor --user=root:pw --endpoints=" + node.clientUrl() + " || echo status $?";

      assertThat(DoctorRun.shell(directory, line)).contains("CRITICAL no-leader: ", "status 11");
    }
  }

  @LongTier
  @ParameterizedTest
  @MethodSource("programs")
  void aMemberThatWasForcedIntoItsOwnClusterIsASplitBrain(Program program) {
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, program))) {
      Node forced = cluster.follower();
      List<Node> others = cluster.allExcept(forced);
      forced.stop();
      forced.addFlags(List.of("--force-new-cluster", "--listen-peer-urls=http://127.0.0.1:" + Ports.reserve()));
      forced.start();
      forced.awaitReady();

      String one = forced.clientUrl();
      String other = others.getFirst().clientUrl();
      for (String endpoints : List.of(one + "," + other, other + "," + one, other)) {
        DoctorRun run = DoctorRun.of(directory, endpoints, ANY_DISK);
        assertThat(run.codes()).startsWith("split-brain");
        assertThat(run.follow("split-brain")).contains(one, other);
      }

      others.getLast().kill();
      assertThat(await(others.getFirst(), "different-clusters").output()).contains("does not list it");
    }
  }

  @LongTier
  @ParameterizedTest
  @MethodSource("programs")
  void frequentElectionsAreFound(Program program) {
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, program))) {
      for (int i = 0; i < 4; i++) {
        cluster.lead(cluster.follower());
      }
      assertThat(doctor(cluster.leader()).codes()).containsExactly("frequent-elections");
    }
  }

  @LongTier
  @Test
  void timeoutsThatAreTooShortForTheDistanceAreFoundBesideOlderMembers() {
    List<Program> programs = List.of(OURS, RealPrograms.version020(), ETCD);
    try (Cluster cluster = Cluster.start(directory, Conditions.NONE.withRtt(120), programs)) {
      await(cluster.nodes().getFirst(), "timeouts-short");
      DoctorRun run = doctor(cluster.nodes().getFirst());
      assertThat(run.codes()).containsExactly("timeouts-short");
      assertThat(run.output())
          .containsPattern("m0 - m1: 1[2-9]\\d\\.\\d ms\n  m0 - m2: up\n\n")
          .contains("100 ms and 1000 ms on m0.", "an older Kvorum (m1) tell no links");
      assertThat(cluster.nodes().subList(1, 3)).allSatisfy(node -> assertThat(doctor(node).codes()).isEmpty());
    }
  }

  @LongTier
  @Test
  void aFollowerWithAWrongOrMissingBackupKeyIsFound() throws Exception {
    String url = "--backup-url=file://" + Files.createDirectory(directory.resolve("backup"));
    Path key = Files.writeString(directory.resolve("key"), "1".repeat(64));
    Path wrongKey = Files.writeString(directory.resolve("wrong-key"), "2".repeat(64));
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, OURS), url, "--backup-key-file=" + key)) {
      assertThat(doctor(cluster.leader()).codes()).isEmpty();
      Node follower = cluster.follower();
      for (Object file : List.of(wrongKey, "")) {
        follower.addFlags("--backup-key-file=" + file);
        follower.restartAs(OURS);
        await(cluster.leader(), "backup-keys-differ");
      }
    }
  }

  @LongTier
  @Test
  void aLeaderThatWritesTheBackupToItsOwnDiskIsFound() throws Exception {
    String url = "--backup-url=file://" + Files.createDirectory(directory.resolve("backup"));
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, OURS), url)) {
      Node unmounted = cluster.follower();
      unmounted.addFlags("--backup-url=file://" + Files.createDirectory(directory.resolve("local")));
      unmounted.restartAs(OURS);
      cluster.lead(unmounted);
      put(unmounted, 1, 1);

      DoctorRun run = await(unmounted, "backup-not-shared", Duration.ofMinutes(3)); // the check can take two
      assertThat(run.follow("backup-not-shared")).contains("Snapshot saved");
      assertThat(unmounted.log()).content().contains("the store lacks this cluster's earlier backup");
    }
  }

  @LongTier
  @Test
  void aMemberThatListensAtAWrongPeerUrlIsFound() {
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, OURS))) {
      Node follower = cluster.follower();
      follower.addFlags("--listen-peer-urls=http://127.0.0.1:" + Ports.reserve());
      follower.restartAs(OURS);
      assertThat(await(follower, "link-cut").output()).contains("--listen-peer-urls");
    }
  }

  @LongTier
  @Test
  void aBackupWhoseDirectoryIsGoneIsFound() throws Exception {
    Path store = Files.createDirectory(directory.resolve("backup"));
    try (Cluster cluster = Cluster.start(directory, List.of(OURS), "--backup-url=file://" + store)) {
      Node node = cluster.leader();
      assertThat(doctor(node).codes()).isEmpty();
      node.pause();
      Files.move(store, directory.resolve("moved"));
      Files.createFile(store);
      node.resume();
      put(node, 1, 1);

      assertThat(await(node, "no-recent-backup").follow("no-recent-backup")).contains("Snapshot saved");
    }
  }

  @LongTier
  @ParameterizedTest
  @MethodSource("programs")
  void aSlowLeaderHandsOverAndAHangingDiskLeavesItBehind(Program program) throws Exception {
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, program))) {
      Node slow = cluster.leader();
      try (var _ = slow.delaySyncs("delay_exit=300ms")) {
        for (int i = 0; i < 8; i++) {
          put(slow, 1, 1);
          Await.pause(300_000_000); // one sync for each put
        }
      }
      await(slow, "slow-disk").follow("slow-disk");
      Node leader = cluster.leader();
      assertThat(leader).isNotEqualTo(slow);
      try (var _ = slow.delaySyncs("delay_exit=60s")) {
        put(leader, 20, 1);
        assertThat(await(leader, "member-behind").follow("member-behind")).contains(slow.clientUrl());
      }
    }
  }

  @LongTier
  @Test
  void theEtcdMemberOfAMixedClusterIsDefragmented() {
    try (Cluster cluster = Cluster.start(directory, List.of(OURS, OURS, ETCD), "--quota-backend-bytes=8000000")) {
      Node ours = cluster.nodes().getFirst();
      Node etcd = cluster.nodes().getLast();
      put(etcd, 410, 16_000);
      Etcdctl.run(etcd, "compaction --physical 411");
      put(etcd, 1, 1);
      assertThat(doctor(ours).output()).contains("quota-near: The database of member m2");
      assertThatThrownBy(() -> put(etcd, 1, 1_400_000)).hasMessageContaining("database space exceeded");
      DoctorRun full = doctor(ours);
      assertThat(full.codes()).containsExactly("nospace-alarm");
      assertThat(full.output()).contains("member m2", "defrag").doesNotContain("room again");
      full.follow("nospace-alarm");
      put(etcd, 1, 1_400_000);
      assertThat(doctor(ours).codes()).isEmpty();

      String both = " --endpoints=" + etcd.clientUrl() + "," + ours.clientUrl();
      String line = "for i in 1 2 3; do etcdctl du" + both + "; etcdctl top" + both + "; done 2>&1";
      assertThat(DoctorRun.shell(directory, line)).contains("Database: ", "METHOD").doesNotContain("needs a Kvorum");
    }
  }

  @LongTier
  @Test
  void eachMemberOfAMixedClusterSeesTheOthers() {
    try (Cluster cluster = Cluster.start(directory, List.of(OURS, ETCD))) {
      Node ours = cluster.nodes().getFirst();
      Node learner = cluster.add(OURS, true);
      assertThat(cluster.nodes()).allSatisfy(node -> assertThat(doctor(node).codes()).containsExactly("even-voters"));
      doctor(learner).follow("even-voters");
      assertThat(doctor(ours).output()).contains("No findings", "3 of 3", "etcd or an older Kvorum (m1)");

      AlarmRequest alarm =
          AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.ACTIVATE).setAlarm(AlarmType.CORRUPT).build();
      var _ = ours.maintenance().alarm(alarm);
      assertThat(cluster.nodes())
          .allSatisfy(node -> assertThat(await(node, "corrupt-alarm").follow("corrupt-alarm")).contains("HASH"));
    }
  }

  @LongTier
  @ParameterizedTest
  @MethodSource("programs")
  void aMemberWithAnUnreachableClientUrlIsNotDown(Program program) {
    String closed = "--advertise-client-urls=http://127.0.0.1:" + Ports.reserve();
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(2, program), closed)) {
      DoctorRun run = doctor(cluster.leader());
      assertThat(run.codes()).containsExactly("even-voters");
      assertThat(run.command("even-voters")).contains(cluster.leader().clientUrl());
    }
  }

  @LongTier
  @SeededTest
  void aDamagedMemberReportsItself(long seed) {
    String quickScrub = "--scrub-bytes-per-second=100000000";
    try (Cluster cluster = Cluster.start(directory, Collections.nCopies(3, OURS), quickScrub)) {
      Node damaged = cluster.follower();
      put(damaged, 20, 3_000);
      Etcdctl.run(damaged, "defrag");
      ByteFlips.inDatabase(damaged.data(), new SplittableRandom(seed));
      assertThat(await(damaged, "member-damaged").follow("member-damaged")).contains("Snapshot saved");
    }
  }

  @LongTier
  @ParameterizedTest
  @MethodSource("programs")
  void aCertificateIsReportedUntilItsFileIsReplaced(Program program) throws Exception {
    TlsFiles old = TlsFiles.selfSigned(Files.createDirectory(directory.resolve("it's old")), "-startdate", "-80d");
    String secure = "https://127.0.0.1:" + Ports.reserve();
    try (Node node = Node.alone(program, directory.resolve("m0"))) {
      node.usePeerTls();
      node.configure(
          List.of(
              "--listen-client-urls=" + node.clientUrl() + "," + secure, "--advertise-client-urls=" + secure,
              "--initial-cluster=m0=" + node.peerUrl(), "--cert-file=" + old.certificate(),
              "--key-file=" + old.privateKey(), "--peer-cert-file=" + old.certificate(),
              "--peer-key-file=" + old.privateKey(), "--peer-trusted-ca-file=" + old.certificate()));
      node.start();
      node.awaitReady();
      Etcdctl.run(node, "user add root:secret");
      Etcdctl.run(node, "user add guest:secret");
      Etcdctl.run(node, "auth enable");
      String flags = ANY_DISK + " --cacert i*/cert.pem --cert i*/cert.pem --key i*/key.pem --password=secret --user=";

      DoctorRun root = DoctorRun.of(directory, secure, flags + "root");
      assertThat(root.output())
          .contains("server certificate of member m0 expires in 10 days", "client certificate of this etcdctl")
          .doesNotContain("no /metrics");
      assertThat(root.codes()).hasSize(program.equals(OURS) ? 5 : 3).containsOnly("certificate-expiry");
      assertThat(root.follow("certificate-expiry")).contains("own", "GMT");
      DoctorRun guest = DoctorRun.of(directory, secure, flags + "guest");
      assertThat(guest.codes()).hasSize(3);
      assertThat(guest.output()).doesNotContain(directory.toString());
      assertThat(guest.follow("certificate-expiry")).contains("notAfter=");

      TlsFiles renewed = TlsFiles.selfSigned(directory);
      Files.copy(renewed.certificate(), old.certificate(), StandardCopyOption.REPLACE_EXISTING);
      Files.copy(renewed.privateKey(), old.privateKey(), StandardCopyOption.REPLACE_EXISTING);
      assertThat(DoctorRun.of(directory, secure, flags + "root").codes()).isEmpty();
    }
  }
}
