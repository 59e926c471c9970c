package dev.kvorum.bench.everyday;

import dev.kvorum.bench.grpc.Endpoint;
import dev.kvorum.bench.grpc.Http2Connection;
import dev.kvorum.bench.grpc.LoadLoop;
import dev.kvorum.bench.load.SteadyPuts;
import dev.kvorum.bench.load.Tally;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.load.WatchCall;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.CpuClock;
import dev.kvorum.bench.measure.MeasuredCluster;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// `bench/run replica`: the leader's CPU time under puts at a fixed rate, with and without watchers on a read replica.
public record ReplicaWatchers(int watchers, int rate, long nanos, int rounds, Sides sides) implements Command {
  private static final int VOTERS = 3;
  private static final int CONNECTIONS = 100;
  private static final int VALUE_BYTES = 256;
  private static final double TARGET = 1.3;

  public static ReplicaWatchers parse(Path root, Arguments arguments) {
    return new ReplicaWatchers(
        arguments.number("--watchers", 10_000, 1, 1_000_000),
        arguments.number("--rate", 1_000, 1, 1_000_000),
        TimeUnit.SECONDS.toNanos(arguments.number("--seconds", 10, 1, 3_600)),
        arguments.number("--rounds", 3, 1, 100),
        Sides.parse(root, arguments).requireOnlyOurs("replica"));
  }

  @Override
  public boolean run() throws IOException {
    try (MeasuredCluster cluster = sides.cluster("voter", VOTERS);
        MeasuredCluster replica = sides.cluster("replica", 1)) {
      cluster.addFlags("--self-heal", "--max-learners=2");
      cluster.start();
      replica.addFlags("--name=replica", "--initial-cluster=" + cluster.initialCluster());
      replica.addFlags("--read-replica", "--max-learners=2");
      replica.start();
      return compare(cluster.leader(), replica.leader()) <= TARGET;
    }
  }

  /// Round 0 is the warm-up.
  private double compare(Node leader, Node replica) throws IOException {
    double withoutMillis = 0;
    double withMillis = 0;
    Template put = Template.put(VALUE_BYTES);
    try (SteadyPuts puts = new SteadyPuts(Endpoint.of(leader), 10, rate, put, random -> random.nextInt(watchers))) {
      for (int round = 0; round <= rounds; round++) {
        double without = leaderMillis(leader, replica, puts, 0);
        double with = leaderMillis(leader, replica, puts, watchers);
        if (round > 0) {
          System.out.printf("round %d: the leader took %.0f ms without watchers, %.0f ms with%n", round, without, with);
          withoutMillis += without;
          withMillis += with;
        }
      }
    }
    System.out.printf("ratio: %.2f (target: at most %.1f)%n", withMillis / withoutMillis, TARGET);
    return withMillis / withoutMillis;
  }

  /// Each of `count` watchers has a key of its own.
  private double leaderMillis(Node leader, Node replica, SteadyPuts puts, int count) throws IOException {
    Tally events = new Tally();
    try (LoadLoop loop = new LoadLoop(Endpoint.of(replica))) {
      List<Http2Connection> connections = new ArrayList<>();
      List<WatchCall> calls = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        if (i < CONNECTIONS) {
          connections.add(loop.connect());
        }
        calls.add(new WatchCall(connections.get(i % CONNECTIONS), i, events));
      }
      WatchCall.awaitCreation(loop, calls, events);
      CpuClock clock = new CpuClock(List.of(leader));
      Tally tally = puts.count();
      events.forgetAnswers();
      loop.run(nanos);
      double millis = clock.millisWithoutCompilers();
      puts.requireSuccess(tally);
      if (events.refused() > 0 || (count > 0 && events.answered() < tally.answered() * 0.9)) {
        throw new IOException("the watchers got only " + events.answered() + " events. " + events.firstError());
      }
      return millis;
    }
  }
}
