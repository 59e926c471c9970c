package dev.kvorum.interop.twin;

import dev.kvorum.rig.Program;
import dev.kvorum.rig.RigException;
import dev.kvorum.testing.Await;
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
import java.util.stream.Stream;

/// Plays scenarios on etcd and on a server. Both run at the same time, so that a busy machine slows both alike.
/// Under [Pressure] they take turns, because each needs all processors.
///
/// @param root the repository
/// @param tools what `interop/build-etcd` has built
/// @param playsMax a finding counts if each of this many plays has it
record TwinTrial(Path root, Path tools, Program etcd, Program server, int playsMax) {
  /// Where chance decides, such as who wins an election, a quarter of the plays have a false finding. Five plays in a
  /// row have it once in a thousand times.
  static final int PLAYS = 5;

  /// A busy machine can let a short lease expire before the fault. The play then starts again.
  private static final int ATTEMPTS = 3;

  private static final Duration LATENESS_LIMIT = Duration.ofMillis(500);

  /// How far the server's play is behind etcd's. Otherwise the applications of the twin that recovers first take the
  /// processors from the other twin. With a restart etcd is behind, because it must stay down as long as the server.
  private static final Duration LAG = Duration.ofSeconds(1);

  /// How long the applications on etcd get for their last answers and events.
  private static final Duration SETTLING = Duration.ofSeconds(2);

  /// How much longer those on the server get for what has arrived on etcd.
  private static final Duration EXTRA_WAIT = Duration.ofSeconds(6);

  private static final CompletableFuture<Duration> NO_DOWNTIME = CompletableFuture.completedFuture(Duration.ZERO);

  /// @param findings those that every play had, and that are not accepted
  /// @param accepted those of the first play that an [AcceptedDifference] covers
  /// @param unrepeated the other findings of the first play
  record Result(int plays, List<Finding> findings, List<Finding> accepted, List<Finding> unrepeated) {}

  /// Plays the scenario again as long as a finding repeats.
  ///
  /// @param directory gets a directory for each play
  Result run(Scenario scenario, Path directory) throws IOException {
    List<Finding> first = new ArrayList<>(play(scenario, directory.resolve("play1")));
    List<Finding> accepted =
        first.stream().filter(found -> AcceptedDifference.of(scenario, found).isPresent()).toList();
    first.removeAll(accepted);
    List<Finding> findings = List.copyOf(first);
    int plays = 1;
    while (!findings.isEmpty() && plays < playsMax) {
      findings = Judge.repeated(findings, play(scenario, directory.resolve("play" + ++plays)));
    }
    findings.forEach(finding -> first.removeIf(finding::repeats));
    return new Result(plays, findings, accepted, first);
  }

  private List<Finding> play(Scenario scenario, Path firstDirectory) throws IOException {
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
          return playInTurn(scenario, reference, subject, directory.resolve("comparison.txt"));
        }
        together(() -> reference.play(subject.downtime()), () -> subject.play(NO_DOWNTIME));
        if (subject.lateness().compareTo(LATENESS_LIMIT) > 0) {
          System.out.println("  the machine is too busy: the load was " + subject.lateness().toMillis() + " ms late");
        }
        return compare(reference, subject, directory.resolve("comparison.txt"));
      }
    }
  }

  /// The server warms up during etcd's turn. With a restart it goes first, because etcd needs its downtime.
  private static List<Finding> playInTurn(Scenario scenario, Twin reference, Twin subject, Path report)
      throws IOException {
    for (Twin twin : scenario.fault().restarts() ? List.of(subject, reference) : List.of(reference, subject)) {
      try {
        twin.prepare();
        twin.play(twin.equals(reference) ? subject.downtime() : NO_DOWNTIME);
      } catch (RigException | Await.Timeout e) {
        throw new CompletionException(e);
      }
    }
    PressureOutcome expected = reference.pressureOutcome();
    PressureOutcome observed = subject.pressureOutcome();
    PressureJudge judge = new PressureJudge(scenario, expected);
    System.out.printf("  etcd:   %s%n  server: %s%n  required: %s%n", expected, observed, judge.requirement());
    return judge.findings(observed, compare(reference, subject, report));
  }

  /// @param report gets the findings, and all observations of both twins
  private static List<Finding> compare(Twin reference, Twin subject, Path report) throws IOException {
    Await.pause(SETTLING.toNanos());
    Map<Activity, Observation> expected = reference.observations();
    BooleanSupplier isLate = Twin.after(EXTRA_WAIT);
    while (true) {
      Map<Activity, Observation> observed = subject.observations();
      List<Finding> findings = Judge.compare(expected, observed);
      if (isLate.getAsBoolean() || findings.stream().noneMatch(TwinTrial::mayPass)) {
        Stream<String> pairs =
            observed.keySet().stream()
                .map(key -> "%s%n  etcd:   %s%n  server: %s".formatted(key, expected.get(key), observed.get(key)));
        Files.write(report, Stream.concat(findings.stream().map(Finding::toString), pairs).toList());
        return findings;
      }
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
