package dev.kvorum.bench.everyday;

import dev.kvorum.bench.load.GoClient;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.testing.Arguments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// `bench/run steady` and `bench/run crowd`: puts at everyday rates from etcd's Go client. Each row has its own table.
/// [SteadyRound] measures one cluster.
///
/// @param crowdClients clients that connect at once; 0 for `steady`
/// @param cpus the CPU quota of each member; 0 for none
/// @param idleSeconds length of the part without load; 0 omits it
/// @param warmupSeconds of puts before the warm phase, including the cold phase
/// @param warmSeconds length of the warm phase; 0 omits it
/// @param pauseSeconds after each restarted member is healthy; 0 omits the rolling restart
public record Steady(
    List<Setup> setups,
    int crowdClients,
    double cpus,
    int idleSeconds,
    int warmupSeconds,
    int warmSeconds,
    int pauseSeconds,
    int keys,
    int valueBytes,
    int rounds,
    Sides sides)
    implements Command {
  /// @param rate requests per second
  /// @param request its kind, as the client's flag names it
  record Setup(int members, boolean tls, int rate, String request) {
    String name() {
      String cluster = members == 1 ? "1 member" : members + " members";
      String unit = request.equals("put") ? "puts" : request;
      return "%s, %s, %,d %s/s".formatted(cluster, tls ? "TLS" : "plain", rate, unit);
    }
  }

  public static Steady parse(Path root, Arguments arguments, boolean isCrowd) {
    List<String> parts = isCrowd ? List.of() : arguments.choices("--parts", "idle,cold,warm,rolling");
    boolean needsWarmup = parts.contains("warm") || parts.contains("rolling");
    return new Steady(
        setups(arguments, isCrowd),
        isCrowd ? arguments.number("--clients", 100, 1, 10_000) : 0,
        arguments.decimal("--cpus", 0, 0.01, 1_000),
        parts.contains("idle") ? arguments.number("--idle", 20, 1, 600) : 0,
        needsWarmup ? arguments.number("--warmup", 25, 1, 600) : 0,
        parts.contains("warm") ? arguments.number("--seconds", 8, 1, 600) : 0,
        parts.contains("rolling") ? arguments.number("--pause", 4, 1, 600) : 0,
        arguments.number("--keys", 10_000, 1, 10_000_000),
        arguments.number("--value-size", 256, 1, 1 << 20),
        arguments.number("--rounds", isCrowd ? 3 : 1, 1, 100),
        Sides.parse(root, arguments));
  }

  private static List<Setup> setups(Arguments arguments, boolean isCrowd) {
    List<Integer> sizes = arguments.numbers("--members", isCrowd ? "1" : "1,3", 1, 9);
    List<String> transports = isCrowd ? List.of("tls") : arguments.choices("--transport", "plain,tls");
    List<Integer> rates = arguments.numbers("--rate", isCrowd ? "5000" : "20,200,1000", 1, 100_000);
    List<String> requests =
        isCrowd || !arguments.has("--request")
            ? List.of("put")
            : arguments.choices("--request", "put,txn,get,event,progress");
    List<Setup> setups = new ArrayList<>();
    for (int members : sizes) {
      for (String transport : transports) {
        for (int rate : rates) {
          requests.forEach(request -> setups.add(new Setup(members, transport.equals("tls"), rate, request)));
        }
      }
    }
    return setups;
  }

  @Override
  public boolean run() throws IOException, InterruptedException {
    Path program = GoClient.build(sides.root(), "steady");
    boolean isComplete = true;
    for (Setup setup : setups) {
      System.out.printf("%n### %s%s%n", setup.name(), cpus > 0 ? ", quota of " + cpus : "");
      Rounds.OnCluster round = (cluster, figures) -> new SteadyRound(this, setup, cluster, figures).run(program);
      isComplete &= Rounds.onNewClusters(sides, setup.members(), rounds, round);
    }
    return isComplete;
  }
}
