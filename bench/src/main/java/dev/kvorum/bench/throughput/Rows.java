package dev.kvorum.bench.throughput;

import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.load.Load;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// `bench/run put` and the other rows of closed-loop clients. For each row, both sides' servers start, and take turns
/// under the same clients.
///
/// @param members of each side's cluster
/// @param warmupSeconds unmeasured time at the head of each run
/// @param seconds measured time of each run
public record Rows(
    List<Row> rows, int members, Load load, int warmupSeconds, int seconds, int rounds, Protection protection,
    Sides sides)
    implements Command {
  private static final int CONNS_OF_CLIENTS_MAX = 100;
  private static final long BURST_NANOS = 2_000_000_000L;

  /// How long a server may settle after its keys were written: longer than etcd's commit interval.
  private static final long SETTLE_MILLIS = 500;

  /// @param command `all`, or the words of rows with commas between them
  public static Rows parse(Path root, Arguments arguments, String command) {
    int clients = arguments.number("--clients", 0, 0, 1_000_000);
    int conns = arguments.number("--conns", Math.min(clients, CONNS_OF_CLIENTS_MAX), 1, 10_000);
    int inflight = arguments.number("--inflight", clients == 0 ? 1 : Math.ceilDiv(clients, conns), 1, 10_000);
    int members = arguments.number("--members", 1, 1, 9);
    List<String> with = arguments.has("--with") ? arguments.choices("--with", "tls,tokens") : List.of();
    if (members > 1 && !with.isEmpty()) {
      throw new IllegalArgumentException("--with is for servers without others");
    }
    return new Rows(
        Row.of(command, conns, inflight),
        members,
        new Load(
            arguments.number("--value-size", 256, Template.STAMP_BYTES, 1 << 20),
            arguments.number("--keys", 10_000, 1, 10_000_000)),
        arguments.number("--warmup", 3, 0, 600),
        arguments.number("--seconds", 5, 1, 600),
        arguments.number("--rounds", 3, 1, 100),
        new Protection(with.contains("tls"), with.contains("tokens")),
        Sides.parse(root, arguments));
  }

  @Override
  public boolean run() throws IOException, InterruptedException {
    Report report = new Report(members > 1);
    ProtectionActions actions = new ProtectionActions();
    boolean isComplete = true;
    for (Row row : rows) {
      System.out.println("\n" + row.name());
      Report.Line line = new Report.Line(row.name(), new ArrayList<>(), new ArrayList<>());
      isComplete &= measure(row, line, actions);
      report.add(line);
    }
    System.out.printf("%n%s%s", report.table(), actions.text());
    return isComplete;
  }

  /// A side that fails has no more turns in this row.
  private boolean measure(Row row, Report.Line line, ProtectionActions actions)
      throws IOException, InterruptedException {
    Map<Sides.Side, MeasuredCluster> clusters = new HashMap<>();
    try {
      for (Sides.Side side : sides.measured()) {
        clusters.put(side, sides.cluster(side, members));
        step(clusters, side, cluster -> prepare(cluster, row));
      }
      for (Sides.Side side : sides.turns(rounds)) {
        step(clusters, side, cluster -> (side.isOurs() ? line.ours() : line.other()).add(sample(cluster, row)));
      }
      for (Sides.Side side : sides.measured()) {
        step(clusters, side, cluster -> actions.add(row.name(), cluster));
      }
      return clusters.size() == sides.measured().size()
          && Stream.concat(line.ours().stream(), line.other().stream()).allMatch(sample -> sample.errors() == 0);
    } finally {
      clusters.values().forEach(MeasuredCluster::close);
    }
  }

  private interface Step {
    void run(MeasuredCluster cluster) throws IOException, InterruptedException;
  }

  private static void step(Map<Sides.Side, MeasuredCluster> clusters, Sides.Side side, Step step)
      throws InterruptedException {
    MeasuredCluster cluster = clusters.get(side);
    if (cluster != null && !Rounds.attempt(side.label(), () -> step.run(cluster))) {
      System.out.println(cluster.logTail());
      clusters.remove(side);
      cluster.close();
    }
  }

  /// Starts the cluster, with the row's keys in it.
  private void prepare(MeasuredCluster cluster, Row row) throws IOException, InterruptedException {
    double readySeconds = protection.start(cluster);
    if (row.kind().readsKeys()) {
      load.populate(cluster.endpoint());
      Thread.sleep(SETTLE_MILLIS);
      if (row.isFresh()) {
        cluster.stop();
        readySeconds = cluster.start();
        protection.logIn(cluster.leader());
      }
    }
    System.out.printf("  %-5s ready after %.2f s%n", cluster.side().label(), readySeconds);
  }

  /// One warm-up and one measured stretch.
  private Sample sample(MeasuredCluster cluster, Row row) throws IOException {
    if (row.kind() == Row.Kind.RANGE && !row.isFresh()) {
      load.burst(cluster.endpoint(), BURST_NANOS);
    }
    Tally tally = new Tally();
    try (LoadLoop loop = new LoadLoop(cluster.endpoint())) {
      row.start(load, loop, tally);
      loop.run(warmupSeconds * 1_000_000_000L);
      Sample sample = Sample.measure(cluster, loop, tally, seconds);
      System.out.printf("  %-5s %s%n", cluster.side().label(), sample);
      return sample;
    }
  }
}
