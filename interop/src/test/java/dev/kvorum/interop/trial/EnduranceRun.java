package dev.kvorum.interop.trial;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.rig.Node;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The rounds of an [Endurance] trial. Each has noisy clients, and some have a fault. At its end, the cluster is
/// healthy again, the round's history is judged and compacted, and each [Figure] is sampled.
final class EnduranceRun {
  private static final Duration NOISE = Duration.ofSeconds(8);
  private static final Duration FAULT = Duration.ofSeconds(15);
  private static final Duration ROUND = Duration.ofSeconds(30);
  private static final int ROUNDS_PER_FAULT = 3;
  private static final Pattern WARNING = Pattern.compile("\"level\":\"(?:warn|error)\".*?\"msg\":\"(.*?)\"");

  private final Trial.Stage stage;
  private final EnduranceCluster members;
  private final boolean isHealthy;
  private final ClientThreads threads = new ClientThreads();
  private final Samples samples = new Samples();
  private final List<SamplesPicture.Mark> marks = new ArrayList<>();
  /// Each kind comes once before any comes again.
  private final List<EnduranceFault> nextFaults = new ArrayList<>();
  private final Map<Node, Long> ids = new HashMap<>();
  private final Path picture;
  private long begunNanos;
  private long judgedOperations;

  EnduranceRun(Trial.Stage stage, EnduranceCluster members, boolean isHealthy) {
    this.stage = stage;
    this.members = members;
    this.isHealthy = isHealthy;
    picture = stage.directory().resolveSibling("endurance-" + stage.seed() + ".svg");
  }

  /// @return what was seen
  String run() throws IOException {
    members.nodes().forEach(node -> ids.put(node, node.id()));
    NoisyClients.prepare(members.steady());
    Map<String, Long> warnings;
    try (Etcd root = members.connect("root", List.of(members.steady()))) {
      try (KubernetesClients kubernetes = new KubernetesClients(members, threads, stage.random());
          RecipeClients recipes = new RecipeClients(members, threads);
          threads) {
        VisitingClients.start(members, threads, stage.random());
        warnings = runRounds(root, kubernetes, recipes);
        threads.finish();
        kubernetes.requireNothingLost();
      }
      requireRestored(root);
    }
    List<Samples.Trend> trends = samples.trends(members.steady().name());
    List<Samples.Trend> growing = trends.stream().filter(Samples.Trend::grows).toList();
    String seen =
        "%,d operations are linearizable, and the backup restores the last state\n  steps: %s\n  %s: %s\n  warnings: %s"
            .formatted(
                judgedOperations, threads.steps(), members.steady().name(),
                trends.isEmpty() ? "too few samples for a trend" : trends, warnings);
    if (!growing.isEmpty()) {
      throw new Finding.Found("no figure grows", growing + "\n  " + seen);
    }
    if (isHealthy && !warnings.isEmpty()) {
      throw new Finding.Found("a healthy cluster logs no warning", seen);
    }
    return seen;
  }

  /// @return the number of each warning that the members have logged meanwhile
  private Map<String, Long> runRounds(Etcd root, KubernetesClients kubernetes, RecipeClients recipes)
      throws IOException {
    members.awaitHealthy();
    Map<String, Long> before = warnings();
    begunNanos = System.nanoTime();
    for (int round = 1; minute() < stage.times(); round++) {
      long endNanos = System.nanoTime() + ROUND.toNanos();
      String happened;
      Verdict verdict;
      try (HistoryWindow window = new HistoryWindow(members, round, stage.random())) {
        happened = isHealthy ? "" : disturb(round % ROUNDS_PER_FAULT == 0) + "; ";
        members.awaitHealthy();
        threads.awaitProgress();
        goOnUntil(endNanos);
        verdict = window.judge();
      }
      judgedOperations += verdict.acknowledged();
      requireSameIds();
      long revision = Retries.untilAnswered("a deletion", () -> deleteFlood(root));
      members.requireEqualHashes(revision);
      kubernetes.requireCachesComplete(revision);
      recipes.requireGuarantees();
      // A sample needs a finished compaction and a full collection. The members warn of the duration of both.
      boolean isSampled = !isHealthy;
      root.keys().withTimeout(Await.LONG).compact(revision, isSampled);
      if (isSampled) {
        sample(round);
      }
      System.out.printf(
          "%5.1f min: %s%,d operations, %d left open%n", minute(), happened, verdict.acknowledged(), verdict.open());
    }
    Map<String, Long> warnings = warnings();
    before.forEach((message, count) -> warnings.merge(message, -count, (a, b) -> a + b == 0 ? null : a + b));
    return warnings;
  }

  private static long deleteFlood(Etcd root) {
    return root.keys().delete(KeyRange.prefix(EnduranceCluster.FLOOD_PREFIX)).revision();
  }

  /// @return what has happened
  private String disturb(boolean hasFault) {
    long now = System.nanoTime();
    String happened;
    Runnable endFault = () -> {};
    try (NoisyClients noise = new NoisyClients(members, stage.random())) {
      happened = noise.toString();
      if (hasFault) {
        goOnUntil(now + stage.random().nextLong(NOISE.toNanos()));
        EnduranceFault fault = nextFault();
        marks.add(new SamplesPicture.Mark(minute(), fault.toString()));
        EnduranceFault.Begun begun = fault.begin(members, stage.random());
        Node victim = begun.victim();
        happened += "; " + fault + (victim == null ? "" : " of " + victim.name());
        if (fault == EnduranceFault.LOST_VOLUME) {
          ids.remove(victim);
        }
        endFault = begun.end();
      }
      goOnUntil(now + NOISE.toNanos());
    }
    if (hasFault) {
      goOnUntil(now + NOISE.plus(FAULT).toNanos());
    }
    endFault.run();
    return happened;
  }

  private EnduranceFault nextFault() {
    if (nextFaults.isEmpty()) {
      nextFaults.addAll(List.of(EnduranceFault.values()));
    }
    return nextFaults.remove(stage.random().nextInt(nextFaults.size()));
  }

  private void goOnUntil(long nanos) {
    while (System.nanoTime() - nanos < 0) {
      members.requireRunning();
      threads.requireNothingFound();
      Await.pause(100_000_000);
    }
  }

  /// Only a member that has lost its volume gets a new ID.
  private void requireSameIds() {
    for (Node node : members.nodes()) {
      if (ids.computeIfAbsent(node, Node::id) != node.id()) {
        throw new Finding.Found("no false alarm", node + " has been replaced, though its data was intact");
      }
    }
  }

  private void sample(int round) throws IOException {
    for (Node node : members.nodes()) {
      samples.add(new Samples.Sample(minute(), node.name(), Figure.measure(members, node, round)));
    }
    Files.writeString(picture, SamplesPicture.draw(samples, marks));
    if (round == 1) {
      System.out.println("the picture is " + picture);
    }
  }

  private double minute() {
    return (System.nanoTime() - begunNanos) / 60e9;
  }

  private Map<String, Long> warnings() throws IOException {
    Map<String, Long> counts = new TreeMap<>();
    for (Node node : members.nodes()) {
      try (Stream<String> lines = Files.lines(node.log())) {
        lines.flatMap(line -> WARNING.matcher(line).results())
            .forEach(found -> counts.merge(found.group(1), 1L, Long::sum));
      }
    }
    return counts;
  }

  /// All other clients have ended.
  private void requireRestored(Etcd root) {
    Await.until("all leases have expired", Await.LONG.multipliedBy(3), () -> root.leases().list().isEmpty());
    long revision = root.keys().put("last", "").revision();
    members.awaitHealthy();
    members.requireEqualHashes(revision);
    ServedState last = ServedState.read(Logins.withDeadline(members.steady().channel()));
    BackupTool tool = new BackupTool(stage.program().executable().resolveSibling("etcdutl"), members.store());
    Await.until("the backup has the last write", () -> tool.list().getLast().covers(revision));
    members.nodes().forEach(Node::stop); // or the retention deletes objects that the tool has listed
    var _ = tool.verify();
    new RestoreChecks(stage, tool).requireServedByKvorum(last);
  }
}
