package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.doctor.Problem;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Put;
import dev.kvorum.client.Settings;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Stages the incidents of `docs/operating/troubleshooting.md` in embedded members. `DoctorCommandTest` has the full
/// database and the client that cannot connect, `DiagnosisTest` the full disk, and `DoctorTrialTest` the incidents in
/// processes and in etcd.
class IncidentsTest {
  private static final Pattern CODE = Pattern.compile("(?m)^(?:WARNING|CRITICAL) (\\S+): ");
  /// The disk of a busy test machine can really be slow.
  private static final String ANY_DISK = " --ignore slow-disk";

  @TempDir Path directory;

  private static List<String> codes(Etcdctl tool, List<URI> endpoints, String flags) {
    String list = endpoints.stream().map(URI::toString).collect(Collectors.joining(","));
    Outcome outcome = tool.run("doctor --endpoints " + list + flags);
    assertThat(outcome.status()).as(outcome.err()).isIn(0, DoctorCommand.WARNING, DoctorCommand.CRITICAL);
    return CODE.matcher(outcome.out()).results().map(line -> line.group(1)).toList();
  }

  private static List<String> codes(Etcdctl tool, List<URI> endpoints) {
    return codes(tool, endpoints, ANY_DISK);
  }

  private static void awaitCodes(Etcdctl tool, List<URI> endpoints, String... expected) {
    Await.until(
        () -> "doctor finds " + codes(tool, endpoints), Await.LONG,
        () -> codes(tool, endpoints).equals(List.of(expected)));
  }

  private static List<EmbeddedMember> followers(Kvorum cluster) {
    EmbeddedMember leader = cluster.leader();
    return cluster.members().stream().filter(member -> !member.equals(leader)).toList();
  }

  private static void changeAmount(Path file) throws IOException {
    String content = Files.readString(file, StandardCharsets.ISO_8859_1);
    assertThat(content).contains("AMOUNT=1000");
    try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
      for (int at = content.indexOf("AMOUNT=1"); at >= 0; at = content.indexOf("AMOUNT=1", at + 1)) {
        out.seek(at + "AMOUNT=".length());
        out.write('9');
      }
    }
  }

  private Path database() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.endsWith("snap/db")).sorted().findFirst().orElseThrow();
    }
  }

  @Test
  void eachSectionOfThePageNamesItsFindingsOrSaysThatThereIsNone() throws IOException {
    String page = Files.readString(Repository.root().resolve("docs/operating/troubleshooting.md"));
    assertThat(Stream.of(page.split("\n## ", -1)).skip(1))
        .isNotEmpty()
        .allMatch(
            section ->
                section.contains("`doctor` cannot see")
                    || Problem.codes().stream().anyMatch(code -> section.contains("`doctor` reports `" + code + "`")));
  }

  @Test
  void twoClustersWithOneIdAreASplitBrainInEitherOrder() {
    Kvorum one = Kvorum.start();
    try (Etcdctl tool = new Etcdctl(one); Kvorum other = Kvorum.start()) {
      List<URI> both = List.of(one.listen().getFirst(), other.listen().getFirst());
      assertThat(codes(tool, both)).containsExactly("split-brain");
      assertThat(codes(tool, both.reversed())).containsExactly("split-brain");
    }
  }

  @LongTier
  @Test
  void aMemberThatWasForcedIntoItsOwnClusterIsASplitBrain() {
    List<String> peers = Stream.generate(IncidentsTest::unusedUrl).limit(3).toList();
    List<URI> clients = Stream.generate(IncidentsTest::unusedUrl).limit(3).map(URI::create).toList();
    IntFunction<Kvorum.Builder> member =
        i ->
            Kvorum.builder()
                .name("m" + i)
                .dataDir(directory.resolve("m" + i))
                .initialCluster("m0=%s,m1=%s,m2=%s".formatted(peers.toArray()))
                .initialAdvertisePeerUrls(peers.get(i))
                .listenPeerUrls(peers.get(i))
                .advertiseClientUrls(clients.get(i).toString())
                .listenClientUrls(clients.get(i).toString());
    var starts = IntStream.range(0, 3).mapToObj(i -> member.apply(i).startAsync()).toList();
    try (Etcdctl tool = new Etcdctl(starts.get(1).join()); Kvorum third = starts.get(2).join()) {
      starts.get(0).join().close();
      third.client().keys().put("after", "the election");
      try (var _ = member.apply(0).listenPeerUrls(unusedUrl()).flag("force-new-cluster", "true").start()) {
        for (List<URI> endpoints : List.of(clients, clients.reversed(), clients.subList(1, 2))) {
          assertThat(codes(tool, endpoints)).startsWith("split-brain");
        }

        third.members().getFirst().stop();
        awaitCodes(tool, clients.subList(1, 2), "different-clusters", "no-quorum", "member-down", "member-down");
      }
    }
  }

  private static String unusedUrl() {
    return "http://127.0.0.1:" + Ports.reserve();
  }

  @LongTier
  @Test
  void aMemberThatDoesNotStartAndThenALostQuorum() {
    Kvorum cluster = Kvorum.builder().members(3).start();
    try (Etcdctl tool = new Etcdctl(cluster)) {
      List<URI> all = cluster.listen();
      assertThat(codes(tool, all)).isEmpty();
      List<EmbeddedMember> followers = followers(cluster);
      List<URI> leader = List.of(cluster.leader().listen());

      followers.getFirst().stop();
      assertThat(codes(tool, leader)).containsExactly("member-down");
      followers.getLast().stop();
      awaitCodes(tool, leader, "no-quorum", "member-down", "member-down");
    }
  }

  @Test
  void frequentElections() {
    Kvorum cluster = Kvorum.builder().members(3).start();
    try (Etcdctl tool = new Etcdctl(cluster)) {
      for (int i = 0; i < 4; i++) {
        moveLeader(tool, cluster);
      }
      assertThat(codes(tool, cluster.listen())).containsExactly("frequent-elections");
    }
  }

  private static void moveLeader(Etcdctl tool, Kvorum cluster) {
    atLeader(tool, cluster, "move-leader " + Long.toHexString(followers(cluster).getFirst().id()));
  }

  private static String atLeader(Etcdctl tool, Kvorum cluster, String line) {
    Outcome outcome = tool.run(line + " --endpoints " + cluster.leader().listen());
    assertThat(outcome.status()).as(outcome.err()).isZero();
    return outcome.out();
  }

  @LongTier
  @Test
  void electionsAndChangesOfMembersAreNoSplitBrainAndNoLostLeader() {
    Kvorum cluster = Kvorum.builder().members(5).flag("strict-reconfig-check", "false").start();
    try (Etcdctl tool = new Etcdctl(cluster)) {
      List<URI> all = cluster.listen();
      CompletableFuture<Void> changes =
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 30; i++) {
                  moveLeader(tool, cluster);
                  String added = atLeader(tool, cluster, "member add new --learner --peer-urls " + unusedUrl());
                  atLeader(tool, cluster, "member remove " + added.replaceAll("(?s)Member +(\\w+) added.*", "$1"));
                }
                cluster.leader().kill();
                cluster.client().keys().put("after", "the election");
                EmbeddedMember running = followers(cluster).stream().filter(EmbeddedMember::isRunning).toList().get(0);
                atLeader(tool, cluster, "member remove " + Long.toHexString(running.id()));
              });
      for (int runsAfter = 0; runsAfter < 3; runsAfter += changes.isDone() ? 1 : 0) {
        assertThat(codes(tool, all, ANY_DISK + " --command-timeout 3s"))
            .doesNotContain("split-brain", "different-clusters", "no-leader", "no-quorum");
      }
      changes.join();
    }
  }

  @Test
  void membersThatDifferWithoutAMajority() throws IOException {
    Kvorum cluster = Kvorum.builder().members(2).dataDir(directory).flag("hash-compare-interval", "100ms").start();
    try (Etcdctl tool = new Etcdctl(cluster)) {
      List<URI> all = cluster.listen();
      cluster.client().keys().put("account", "AMOUNT=1000");
      cluster.members().forEach(member -> member.client().keys().get("account"));
      cluster.members().getFirst().stop();
      changeAmount(database());
      Files.delete(database().resolveSibling("../db-checksums"));
      cluster.members().getFirst().restart();

      awaitCodes(tool, all, "members-differ", "even-voters");
    }
  }

  @Test
  void aDamagedFileOfTheOnlyMember() throws IOException {
    Kvorum server = Kvorum.builder().dataDir(directory).start();
    try (Etcdctl tool = new Etcdctl(server)) {
      tool.run("put account AMOUNT=1000");
      tool.run("defrag"); // commits the database
      changeAmount(database());
      assertThat(tool.run("get account --command-timeout 1s").status()).isNotZero();

      assertThat(tool.run("doctor").out()).contains("CRITICAL member-damaged: ", "It is the only member.");
    }
  }

  @Test
  void aSlowDisk() {
    Kvorum server = Kvorum.start();
    try (Etcdctl tool = new Etcdctl(server)) {
      server.leader().slowDisk(Duration.ofMillis(35));
      IntStream.range(0, 15).forEach(i -> server.client().keys().put("key", "value"));
      assertThat(codes(tool, server.listen(), "")).containsExactly("slow-disk");
    }
  }

  @Test
  void aFloodOfWrites(@TempDir Path data) {
    Kvorum server = Kvorum.builder().memoryBytes(64 << 20).dataDir(data).start();
    try (Etcdctl tool = new Etcdctl(server);
        Etcd client = Etcd.connect(Settings.of(tool.endpoint()))) {
      server.leader().slowDisk(Duration.ofMillis(500));
      Put put = Put.of("key", "v".repeat(1_000_000));
      IntStream.range(0, 24).mapToObj(i -> client.keys().submit(put)).toList().forEach(CompletableFuture::join);
      server.leader().slowDisk(Duration.ZERO);

      // The flood fills the memory of both requests and writes. The order of its frames decides where it waits longer.
      assertThat(tool.run("doctor" + ANY_DISK).out())
          .startsWith("WARNING client-delayed: ")
          .containsPattern("the client \"127.0.0.1\" for (memory|room in the log)");
      assertThat(tool.run("top").out())
          .containsPattern("Protections since the start: .*(request_wait|write_backlog) \\d+")
          .containsPattern("0  (memory|log) +127.0.0.1  127.0.0.1:\\d+ \\(100%\\)");
      assertThat(tool.run("top -w json").out())
          .containsPattern(
              "\"delays\":\\[.\"client\":\"127.0.0.1\",\"resource\":\"(memory|log)\",\"total\":.\"delayed\":");
    }
  }

  @Test
  void aValueThatIsTooLargeIsNoFinding() {
    Kvorum server = Kvorum.start();
    try (Etcdctl tool = new Etcdctl(server)) {
      assertThat(tool.runWith("v".repeat(1_600_000), "put key").err()).contains("request is too large");
      assertThat(codes(tool, server.listen())).isEmpty();
    }
  }

  @Test
  void tooManyRequestsForALargeAnswerAndThenForTooManyKeys() {
    Kvorum server = Kvorum.builder().memoryBytes(32 << 20).dataDir(directory).start();
    try (Etcdctl tool = new Etcdctl(server)) {
      IntStream.range(0, 60).forEach(i -> server.client().keys().put("value" + i, "v".repeat(200_000)));
      assertThat(tool.run("get --prefix value --sort-by VALUE").err()).contains("too many requests");
      assertThat(tool.run("doctor" + ANY_DISK).out()).startsWith("WARNING low-memory: ");

      for (int i = 0; tool.run("put " + i + "k".repeat(200_000) + " v").status() == 0; i++) {
        assertThat(i).isLessThan(200);
      }
      assertThat(tool.run("doctor" + ANY_DISK).out()).startsWith("CRITICAL low-memory: ");
    }
  }
}
