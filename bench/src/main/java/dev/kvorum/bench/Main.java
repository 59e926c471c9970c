package dev.kvorum.bench;

import dev.kvorum.bench.everyday.Cold;
import dev.kvorum.bench.everyday.ColdTls;
import dev.kvorum.bench.everyday.EtcdctlCalls;
import dev.kvorum.bench.everyday.Failover;
import dev.kvorum.bench.everyday.ReplicaWatchers;
import dev.kvorum.bench.everyday.Steady;
import dev.kvorum.bench.kubernetes.KubeLarge;
import dev.kvorum.bench.kubernetes.Kubernetes;
import dev.kvorum.bench.large.Large;
import dev.kvorum.bench.large.Million;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.neighbours.Neighbours;
import dev.kvorum.bench.recovery.Backup;
import dev.kvorum.bench.recovery.Healing;
import dev.kvorum.bench.throughput.Burst;
import dev.kvorum.bench.throughput.Rows;
import dev.kvorum.testing.Arguments;
import java.nio.file.Path;
import java.util.Locale;

/// `bench/run`. The exit status is 0 when everything was measured, 1 when something was not or has missed its target,
/// and 2 for a wrong command line.
public final class Main {
  private Main() {}

  /// The first argument is the repository, the rest is the user's.
  public static void main(String[] arguments) throws InterruptedException {
    Locale.setDefault(Locale.ROOT);
    Command command = Arguments.readOrExit(arguments, Help.TEXT, Main::parse);
    Rounds.attempt(arguments[1], () -> System.exit(command.run() ? 0 : 1));
    System.exit(1);
  }

  static Command parse(Arguments arguments) {
    Path root = Path.of(arguments.first("repository"));
    String command = arguments.first("row");
    return switch (command) {
      case "steady", "crowd" -> Steady.parse(root, arguments, command.equals("crowd"));
      case "burst" -> Burst.parse(root, arguments);
      case "cold" -> Cold.parse(root, arguments);
      case "cold-tls" -> ColdTls.parse(root, arguments);
      case "failover" -> Failover.parse(root, arguments);
      case "etcdctl" -> EtcdctlCalls.parse(root, arguments);
      case "replica" -> ReplicaWatchers.parse(root, arguments);
      case "neighbours" -> Neighbours.parse(root, arguments);
      case "kubernetes" -> Kubernetes.parse(root, arguments);
      case "kubernetes-large" -> KubeLarge.parse(root, arguments);
      case "million" -> Million.parse(root, arguments);
      case "pauses", "restart" -> Large.parse(root, arguments, command.equals("restart"));
      case "healing" -> Healing.parse(root, arguments);
      case "backup" -> Backup.parse(root, arguments);
      case "page" -> Page.parse(root, arguments);
      default -> Rows.parse(root, arguments, command);
    };
  }
}
