package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// `bench/run replica`: the leader's CPU time under puts at a fixed rate, with and without watchers on a read replica.
final class ReplicaWatchers {
  static final String COMMAND = "replica";

  private static final int VOTERS = 3;
  private static final int CONNECTIONS = 100;
  private static final int VALUE_BYTES = 256;
  private static final double TARGET = 1.3;
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  private final int watchers;
  private final int rate;
  private final long nanos;
  private final int rounds;
  private final Sides sides;

  ReplicaWatchers(Path root, String[] args) {
    Arguments arguments = new Arguments(args);
    this.watchers = arguments.number("--watchers", 10_000, 1, 1_000_000);
    this.rate = arguments.number("--rate", 1_000, 1, 1_000_000);
    this.nanos = TimeUnit.SECONDS.toNanos(arguments.number("--seconds", 10, 1, 3_600));
    this.rounds = arguments.number("--rounds", 3, 1, 100);
    this.sides = Sides.parse(root, arguments);
    arguments.mustBeUsedUp();
  }

  /// The exit status.
  int run() throws InterruptedException {
    Path binary = sides.onlyOurs(COMMAND);
    try (Cluster cluster = new Cluster("voter", binary, sides.site(), VOTERS);
        ServerProcess replica = new ServerProcess("replica", binary, sides.site())) {
      cluster.members().forEach(voter -> voter.addFlags(List.of("--self-heal", "--max-learners=2")));
      cluster.start();
      replica.foundWith(
          dev.kvorum.rig.Cluster.initialCluster(cluster.members().stream().map(ServerProcess::node).toList()));
      replica.addFlags(List.of("--read-replica", "--max-learners=2"));
      replica.start();
      return compare(cluster.leader(), replica) <= TARGET ? 0 : 1;
    } catch (IOException e) {
      System.out.println("could not be measured: " + e.getMessage());
      return 1;
    }
  }

  /// Round 0 is the warm-up.
  private double compare(ServerProcess leader, ServerProcess replica) throws IOException {
    double withoutMillis = 0;
    double withMillis = 0;
    Template put = Template.put(VALUE_BYTES);
    try (SteadyPuts puts = new SteadyPuts(leader.port(), 10, rate, put, random -> random.nextInt(watchers))) {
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
  private double leaderMillis(ServerProcess leader, ServerProcess replica, SteadyPuts puts, int count)
      throws IOException {
    Meter events = new Meter();
    try (LoadLoop loop = new LoadLoop(replica.port())) {
      List<Http2Connection> connections = new ArrayList<>();
      List<WatchCall> calls = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        if (i < CONNECTIONS) {
          connections.add(loop.connect());
        }
        calls.add(new WatchCall(events));
        calls.getLast().start(connections.get(i % CONNECTIONS), i);
      }
      if (!loop.run(WAIT_NANOS, () -> calls.stream().allMatch(WatchCall::isCreated))) {
        throw new IOException("not every watcher was created: " + events.firstError());
      }
      CpuClock clock = new CpuClock(leader.pid());
      Tally tally = puts.count();
      events.start();
      loop.run(nanos);
      double millis = clock.millisWithoutCompilers();
      puts.requireSuccess(tally);
      if (events.errors() > 0 || (count > 0 && events.count() < tally.answered() * 0.9)) {
        throw new IOException("the watchers got only " + events.count() + " events. " + events.firstError());
      }
      return millis;
    }
  }
}
