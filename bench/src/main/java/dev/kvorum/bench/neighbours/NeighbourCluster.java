package dev.kvorum.bench.neighbours;

import dev.kvorum.bench.load.GoClient;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.neighbours.NeighbourResult.Noisy;
import dev.kvorum.bench.neighbours.NeighbourResult.Quiet;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One side's cluster in `bench/run neighbours`. It is loaded once and serves all rows. Each member has a second
/// client port with mutual TLS, and authentication is enabled only during the row that needs it.
final class NeighbourCluster implements AutoCloseable {
  private static final String LEADER_CHANGES = "etcd_server_leader_changes_seen_total";
  /// A row goes on until the noisy client has had one answer: 16 lists of all keys can take longer than the row.
  private static final int PROGRESS_SECONDS_MAX = 40;

  /// A server can go on working for requests whose client has gone.
  private static final Duration IDLE_WINDOW = Duration.ofMillis(250);

  private final Neighbours.Options options;
  private final Path program;
  private final MeasuredCluster cluster;
  private final Map<Node, String> tlsUrls = new HashMap<>();
  private final Map<Neighbour, Quiet> baselines = new EnumMap<>(Neighbour.class);
  private @Nullable GoClient admin;

  /// @param program the result of [GoClient#build]
  NeighbourCluster(Neighbours.Options options, Path program, MeasuredCluster cluster) {
    this.options = options;
    this.program = program;
    this.cluster = cluster;
  }

  /// Starts the members with these flags, loads the keys, and warms the members up.
  void start(List<String> flags) throws IOException, InterruptedException {
    for (Node member : cluster.nodes()) {
      tlsUrls.put(member, member.addClientTlsPort().url());
      member.addFlags(new TlsFiles(cluster.directory()).mutualFlags("--"));
      member.addFlags(flags);
    }
    admin = launch("admin", Neighbour.NONE, cluster.nodes());
    cluster.start();
    administer("load");
    if (options.warmupSeconds() > 0) {
      administer("warm");
    }
    if (options.hasQuiet() && options.warmupSeconds() > 0) {
      try (GoClient quiet = launchQuiet(Neighbour.NONE)) {
        quiet.ask("measure " + options.warmupSeconds());
      }
    }
    settle();
  }

  /// Runs the row, and first its baseline if no earlier row has. Call [#settle] before the next row of any side.
  NeighbourResult measure(Neighbour row) throws IOException, InterruptedException {
    cluster.findLeader();
    if (row == Neighbour.LOGINS) {
      administer("auth on");
    }
    if (options.hasQuiet() && row != Neighbour.NONE && !baselines.containsKey(row.baseline())) {
      Quiet alone = Objects.requireNonNull(run(row.baseline(), null).quiet());
      baselines.put(row.baseline(), alone);
      System.out.printf("  %-5s alone, %s%n", cluster.side().label(), alone);
    }
    NeighbourResult result;
    try (GoClient noisy = row == Neighbour.NONE ? null : launch("noisy:" + row.word(), row, noisyMembers())) {
      result = run(row, noisy);
    }
    if (row == Neighbour.LOGINS) {
      cluster.awaitIdle(IDLE_WINDOW);
      administer("auth off");
    }
    if (row == Neighbour.NONE && result.quiet() != null) {
      baselines.put(row, result.quiet());
    }
    return result;
  }

  private NeighbourResult run(Neighbour row, @Nullable GoClient noisy) throws IOException, InterruptedException {
    double leaderChanges = cluster.leader().metric(LEADER_CHANGES);
    Quiet quietResult;
    Noisy noisyResult;
    double cores;
    try (GoClient quiet = options.hasQuiet() ? launchQuiet(row) : null) {
      double cpuSeconds = cluster.cpuSeconds();
      long begun = System.nanoTime();
      if (noisy != null) {
        noisy.ask("start");
      }
      int seconds = options.seconds();
      do {
        quietResult = measureQuiet(quiet, seconds);
        noisyResult = noisy == null ? null : Noisy.parse(noisy.ask("count"));
        seconds = 1;
      } while (noisyResult != null && noisyResult.done() == 0 && noisyResult.seconds() < PROGRESS_SECONDS_MAX);
      cores = (cluster.cpuSeconds() - cpuSeconds) / ((System.nanoTime() - begun) / 1e9);
    }
    long elections = Math.round(cluster.leader().metric(LEADER_CHANGES) - leaderChanges);
    return new NeighbourResult(baselines.get(row.baseline()), quietResult, noisyResult, cores, elections);
  }

  /// The result includes the client's earlier measurements. Without a client, only the time passes.
  private static @Nullable Quiet measureQuiet(@Nullable GoClient quiet, int seconds)
      throws IOException, InterruptedException {
    if (quiet == null) {
      Thread.sleep(Duration.ofSeconds(seconds));
      return null;
    }
    return Quiet.parse(quiet.ask("measure " + seconds));
  }

  /// Removes what the last row has left, and waits until the members are idle.
  void settle() throws IOException, InterruptedException {
    administer("clean");
    cluster.awaitIdle(IDLE_WINDOW);
  }

  private void administer(String command) throws IOException {
    Objects.requireNonNull(admin).ask(command);
  }

  private List<Node> noisyMembers() {
    return switch (options.placement()) {
      case ALL -> cluster.nodes();
      case FOLLOWERS -> List.of(cluster.nodes().get(1));
      case LEADER -> List.of(cluster.leader());
    };
  }

  private GoClient launchQuiet(Neighbour row) throws IOException {
    boolean usesAll = options.placement() == Neighbours.Placement.ALL;
    return launch("quiet:" + row.quietKind(), row, usesAll ? cluster.nodes() : List.of(cluster.follower()));
  }

  /// The noisy client stands for another machine, so it has a lower priority than the servers.
  private GoClient launch(String role, Neighbour row, List<Node> members) throws IOException {
    List<String> commandLine = new ArrayList<>(role.startsWith("noisy") ? List.of("nice", "-n", "10") : List.of());
    commandLine.add(program.toString());
    commandLine.add("-keys=" + options.keys());
    commandLine.add("-value-size=" + options.valueBytes());
    commandLine.add("-certificates=" + cluster.directory());
    commandLine.add(role);
    members.forEach(member -> commandLine.add(row == Neighbour.CERTIFICATE ? tlsUrls.get(member) : member.clientUrl()));
    return new GoClient(commandLine);
  }

  String logTail() {
    return cluster.logTail();
  }

  @Override
  public void close() {
    if (admin != null) {
      admin.close();
    }
    cluster.close();
  }
}
