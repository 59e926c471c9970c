package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `bench/run`: for each row asked for, starts the servers, lets them take turns under the same clients, and prints
/// what each run came to; in the end, one table.
///
/// Exit status 0 when every row was measured, 1 when one could not be or had errors, 2 for a wrong command line.
public final class Main {
  private static final long BURST_NANOS = 2_000_000_000L;
  /// How long a server may settle after its keys were written: longer than etcd's commit interval.
  private static final long SETTLE_MILLIS = 500;

  private final Options options;
  private final Load load;
  private final Report report;
  private boolean troubled;

  private Main(Options options) {
    this.options = options;
    this.load = new Load(options.valueBytes(), options.keys());
    this.report = new Report(options.members() > 1);
  }

  /// The first argument is the repository, the rest is the user's.
  public static void main(String[] args) throws InterruptedException {
    Locale.setDefault(Locale.ROOT);
    Path root = Path.of(args[0]);
    String[] words = List.of(args).subList(1, args.length).toArray(String[]::new);
    int status;
    try {
      status =
          switch (words.length == 0 ? "" : words[0]) {
            case Million.COMMAND -> new Million(Million.Options.parse(root, words)).run();
            case Cold.COMMAND -> new Cold(Cold.Options.parse(root, words)).run();
            case ColdTls.COMMAND -> ColdTls.run(root, words);
            case Steady.COMMAND, Steady.CROWD_COMMAND -> new Steady(root, Steady.Options.parse(root, words)).run();
            case Neighbours.COMMAND -> new Neighbours(root, Neighbours.Options.parse(root, words)).run();
            case Kubernetes.COMMAND -> Kubernetes.run(Kubernetes.Options.parse(root, words));
            case KubeLarge.COMMAND -> KubeLarge.run(KubeLarge.Options.parse(root, words));
            case Healing.COMMAND -> new Healing(Healing.Options.parse(root, words)).run();
            case Backup.COMMAND -> new Backup(Backup.Options.parse(root, words)).run();
            case Large.PAUSES, Large.RESTART -> new Large(Large.Options.parse(root, words)).run();
            case ReplicaWatchers.COMMAND -> new ReplicaWatchers(root, words).run();
            case Failover.COMMAND -> Failover.run(root, words);
            case EtcdctlCalls.COMMAND -> EtcdctlCalls.run(root, words);
            case Page.COMMAND -> new Page(root, words).run();
            default -> measureRows(Options.parse(root, words));
          };
    } catch (IllegalArgumentException e) {
      System.err.println("bench: " + e.getMessage() + "\n\n" + Options.USAGE);
      status = 2;
    }
    System.exit(status);
  }

  private static int measureRows(Options options) throws InterruptedException {
    Main main = new Main(options);
    for (Row row : Row.of(options)) {
      main.measure(row);
    }
    System.out.println();
    System.out.print(main.report.table());
    return main.troubled ? 1 : 0;
  }

  private void measure(Row row) throws InterruptedException {
    System.out.println("\n" + row.name());
    List<Sample> ours = new ArrayList<>();
    List<Sample> other = new ArrayList<>();
    try (Server ourServer = prepared("ours", options.ours(), row);
        Server otherServer = prepared("other", options.other(), row)) {
      boolean runOurs = ourServer != null;
      boolean runOther = otherServer != null;
      for (int round = 0; round < options.rounds(); round++) {
        // Whoever goes first in one round goes second in the next.
        for (int turn = 0; turn < 2; turn++) {
          if ((round + turn) % 2 == 0) {
            runOurs = runOurs && run(row, ourServer, ours);
          } else {
            runOther = runOther && run(row, otherServer, other);
          }
        }
      }
    }
    report.add(new Report.Line(row.name(), ours, other));
  }

  /// A running server with the row's keys in it; null when this side is not measured or does not come up.
  private @Nullable Server prepared(String label, @Nullable Path binary, Row row) throws InterruptedException {
    if (binary == null) {
      return null;
    }
    Server server = null;
    try {
      server =
          options.members() == 1
              ? new ServerProcess(label, binary, options.site(), options.protection())
              : new Cluster(label, binary, options.site(), options.members());
      server.start();
      if (row.kind().readsKeys()) {
        load.populate(server.endpoint());
        Thread.sleep(SETTLE_MILLIS);
        if (row.isFresh()) {
          server.restart();
        }
      }
      System.out.printf("  %-5s ready after %.2f s%n", label, server.readySeconds());
      return server;
    } catch (IOException e) {
      trouble(label, e);
      if (server != null) {
        server.close();
      }
      return null;
    }
  }

  /// One warm-up and one measured stretch; false when the server cannot go on.
  private boolean run(Row row, Server server, List<Sample> samples) throws InterruptedException {
    try {
      if (row.kind() == Row.Kind.RANGE && !row.isFresh()) {
        load.burst(server.endpoint(), BURST_NANOS);
      }
      Sample sample = sample(row, server);
      System.out.printf("  %-5s %s%n", server.label(), sample);
      samples.add(sample);
      troubled |= sample.errors() > 0;
      return true;
    } catch (IOException e) {
      trouble(server.label(), e);
      if (!server.isAlive()) {
        System.out.println(server.logTail());
      }
      return false;
    }
  }

  private Sample sample(Row row, Server server) throws IOException {
    Meter meter = new Meter();
    try (LoadLoop loop = new LoadLoop(server.endpoint())) {
      load.start(loop, row, meter);
      loop.run(options.warmupSeconds() * 1_000_000_000L);
      Stretch stretch = new Stretch(server, meter);
      loop.run(options.seconds() * 1_000_000_000L);
      return stretch.end();
    }
  }

  private void trouble(String label, IOException e) {
    troubled = true;
    System.out.println("  " + label + " could not be measured: " + e.getMessage());
  }
}
