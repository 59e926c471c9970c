package dev.kvorum.interop.twin;

import dev.kvorum.interop.twin.Frequencies.Count;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.RigException;
import dev.kvorum.testing.Await;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/// Plays scenarios on etcd and on a server. Both run at the same time, so that a busy machine slows both alike.
/// Under [Pressure] they take turns, because each needs all processors.
///
/// @param root the repository
/// @param tools what `interop/build-etcd` has built
/// @param playsMax see [Frequencies]
record TwinTrial(Path root, Path tools, Program etcd, Program server, int playsMax) {
  /// A busy machine can let a short lease expire before the fault. The play then starts again.
  private static final int ATTEMPTS = 3;

  private static final Duration LATENESS_LIMIT = Duration.ofMillis(500);

  /// How far the server's play is behind etcd's. Otherwise the applications of the twin that recovers first take the
  /// processors from the other twin. With a restart etcd is behind, because it must stay down as long as the server.
  private static final Duration LAG = Duration.ofSeconds(1);

  /// How long the applications get at most for their last answers and events.
  private static final Duration SETTLING = Duration.ofSeconds(3);

  /// How much longer those on the server get for what has arrived on etcd.
  private static final Duration EXTRA_WAIT = Duration.ofSeconds(6);

  private static final CompletableFuture<Duration> NO_DOWNTIME = CompletableFuture.completedFuture(Duration.ZERO);

  /// @param findings the harms that the server has in clearly more plays than etcd
  /// @param unclear the other harms of the first play that are not accepted
  /// @param accepted those of the first play that an [AcceptedDifference] covers
  record Result(int plays, List<Count> findings, List<Count> unclear, List<Finding> accepted) {}

  /// @param directory gets a directory for each play
  Result run(Scenario scenario, Path directory) throws IOException {
    Frequencies frequencies = new Frequencies(playsMax);
    List<Finding> accepted = new ArrayList<>();
    while (frequencies.needsAnotherPlay()) {
      Comparison play = play(scenario, directory.resolve("play" + (frequencies.plays() + 1)));
      List<Finding> worse = new ArrayList<>();
      for (Finding finding : play.worse()) {
        if (AcceptedDifference.of(scenario, finding).isEmpty()) {
          worse.add(finding);
        } else if (frequencies.plays() == 0) {
          accepted.add(finding);
        }
      }
      frequencies.add(new Comparison(worse, play.better(), play.onEtcd()));
    }
    return new Result(frequencies.plays(), frequencies.clear(), frequencies.unclear(), accepted);
  }

  private Comparison play(Scenario scenario, Path firstDirectory) throws IOException {
    Duration etcdLag = scenario.fault().restarts() ? LAG : Duration.ZERO;
    Duration serverLag = LAG.minus(etcdLag);
    boolean takesTurns = scenario.pressure() != null;
    for (int attempt = 1; ; attempt++) {
      Path directory = attempt == 1 ? firstDirectory : Path.of(firstDirectory + "-attempt" + attempt);
      try (Twin reference = new Twin(scenario, directory.resolve("etcd"));
          Twin subject = new Twin(scenario, directory.resolve("server"))) {
        try {
          together(() -> reference.start(etcd, root, tools), () -> subject.start(server, root, tools));
          together(reference::elect, subject::elect);
          if (!takesTurns) {
            together(after(etcdLag, reference::prepare), after(serverLag, subject::prepare));
          }
        } catch (CompletionException e) {
          if (attempt == ATTEMPTS) {
            throw e;
          }
          System.out.println("  starting again after: " + e.getCause());
          continue;
        }
        if (takesTurns) {
          playInTurn(scenario, reference, subject);
        } else {
          together(() -> reference.play(subject.downtime()), () -> subject.play(NO_DOWNTIME));
          if (subject.lateness().compareTo(LATENESS_LIMIT) > 0) {
            System.out.println("  the machine is too busy: the load was " + subject.lateness().toMillis() + " ms late");
          }
        }
        return compare(scenario, reference, subject, directory.resolve("comparison.txt"));
      }
    }
  }

  /// The server warms up during etcd's turn. With a restart it goes first, because etcd needs its downtime.
  private static void playInTurn(Scenario scenario, Twin reference, Twin subject) {
    for (Twin twin : scenario.fault().restarts() ? List.of(subject, reference) : List.of(reference, subject)) {
      try {
        twin.prepare();
        twin.play(twin.equals(reference) ? subject.downtime() : NO_DOWNTIME);
      } catch (RigException | StatusRuntimeException | Await.Timeout e) {
        throw new CompletionException(e);
      }
    }
  }

  /// @param report gets the findings, and all observations of both twins
  private Comparison compare(Scenario scenario, Twin reference, Twin subject, Path report) throws IOException {
    waitAtMost(SETTLING, () -> reference.isSettled() && subject.isSettled());
    Outcome expected = reference.outcome();
    Judge judge = new Judge(scenario);
    waitAtMost(
        EXTRA_WAIT,
        () ->
            judge.compare(expected.observations(), subject.outcome().observations()).stream()
                .noneMatch(TwinTrial::mayPass));
    Outcome observed = subject.outcome();
    if (expected.pressure() != null) {
      String excess = new PressureJudge(scenario, expected.pressure()).fitsEtcd() ? "" : " (it does not fit)";
      System.out.printf("  etcd:   %s%s%n  server: %s%n", expected.pressure(), excess, observed.pressure());
    }
    Comparison comparison = Comparison.of(scenario, expected, observed, !server.equals(etcd));
    List<String> lines = new ArrayList<>();
    comparison.worse().forEach(finding -> lines.add("worse: " + finding));
    comparison.better().forEach(finding -> lines.add("better (the two sides are exchanged): " + finding));
    lines.addAll(pairs(expected.latencies(), observed.latencies()));
    lines.addAll(pairs(expected.observations(), observed.observations()));
    Files.write(report, lines);
    return comparison;
  }

  private static List<String> pairs(Map<Activity, ?> expected, Map<Activity, ?> observed) {
    return observed.keySet().stream()
        .map(key -> "%s%n  etcd:   %s%n  server: %s".formatted(key, expected.get(key), observed.get(key)))
        .toList();
  }

  private static void waitAtMost(Duration limit, BooleanSupplier isDone) {
    BooleanSupplier isLate = Twin.after(limit);
    while (!isDone.getAsBoolean() && !isLate.getAsBoolean()) {
      Await.pause(Load.TICK.toNanos());
    }
  }

  /// Whether a late answer or event can end the finding.
  private static boolean mayPass(Finding finding) {
    return switch (finding.activity().kind()) {
      case PUT, GET -> finding.harm() == Finding.Harm.FEWER_SERVED;
      case WATCH, AWAITED_LOCK -> finding.harm() == Finding.Harm.LOST;
      case LEASE, HELD_LOCK, PROCESS, CROWD_REQUEST, CROWD_WATCH -> false;
    };
  }

  private static Runnable after(Duration lag, Runnable step) {
    return () -> {
      Await.pause(lag.toNanos());
      step.run();
    };
  }

  /// Returns or throws when both have ended.
  private static void together(Runnable first, Runnable second) {
    CompletableFuture.allOf(
            CompletableFuture.runAsync(first, Thread.ofPlatform().daemon()::start),
            CompletableFuture.runAsync(second, Thread.ofPlatform().daemon()::start))
        .join();
  }
}
