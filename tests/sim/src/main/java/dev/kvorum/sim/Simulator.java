package dev.kvorum.sim;

import dev.kvorum.testing.Arguments;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The program behind `bin/sim`.
///
/// ```text
/// bin/sim SEED              plays one seed
/// bin/sim -v SEED           the same, and prints everything that happens
/// bin/sim --seeds N         plays N seeds from one drawn by chance on (or from --start S), and prints the rate
///     --minutes M           ends after so many minutes all the same
///     --members N           clusters of N members at most (7)
///     --keep-going          goes on after a finding
///     --jobs N              plays that many at a time (as many as there are processors)
///     --operator            plays only the runs with `etcdctl cluster`, also for named seeds
/// ```
///
/// Exits 0 when nothing was found, 1 when something was, 2 when it does not understand.
public final class Simulator {
  /// The most members that found a cluster, unless the user says less.
  public static final int MEMBERS_MAX = 7;

  /// So many seeds further, a batch says how it goes, on the error output.
  private static final int PROGRESS_SEEDS = 1_000;

  private static final String USAGE =
      "usage: bin/sim [-v] SEED... [--members N] [--operator]\n"
          + "       bin/sim --seeds N [--start S] [--minutes M] [--members N] [--keep-going] [--jobs N] [--operator]";

  private final PrintStream out = new PrintStream(new java.io.FileOutputStream(java.io.FileDescriptor.out), true, StandardCharsets.UTF_8);
  private final List<Long> seeds;
  private final boolean told;
  private final boolean keepGoing;
  private final boolean isOperatorOnly;
  private final long count;
  private final long start;
  private final double minutes;
  private final int membersMax;
  private final int jobs;

  private Simulator(Arguments arguments) {
    boolean hasBatchOption = Stream.of("--start", "--minutes", "--keep-going", "--jobs").anyMatch(arguments::has);
    told = arguments.isGiven("-v");
    keepGoing = arguments.isGiven("--keep-going");
    isOperatorOnly = arguments.isGiven("--operator");
    count = arguments.longNumber("--seeds", 0, 1, Long.MAX_VALUE);
    start = arguments.seed("--start", new SecureRandom().nextLong() >>> 24);
    minutes = arguments.decimal("--minutes", Double.MAX_VALUE, 0.001, 1e9);
    membersMax = arguments.number("--members", MEMBERS_MAX, 1, MEMBERS_MAX);
    jobs = arguments.number("--jobs", Runtime.getRuntime().availableProcessors(), 1, 10_000);
    seeds =
        arguments.rest().stream()
            .map(word -> Arguments.parseNumber("SEED", word, Long.MIN_VALUE, Long.MAX_VALUE))
            .toList();
    if (count == 0 ? seeds.isEmpty() || hasBatchOption : !seeds.isEmpty() || told) {
      throw new IllegalArgumentException("name seeds, or give --seeds, each with its own options");
    }
  }

  public static void main(String[] arguments) {
    System.exit(Arguments.readOrExit(arguments, USAGE, Simulator::new).run() ? 0 : 1);
  }

  private boolean run() {
    return seeds.isEmpty() ? runMany() : runSome();
  }

  private Simulation.Outcome play(long seed, @Nullable Consumer<String> sink) {
    return isOperatorOnly ? Simulation.playOperator(seed, membersMax, sink) : Simulation.play(seed, membersMax, sink);
  }

  private boolean runSome() {
    boolean well = true;
    for (long seed : seeds) {
      Simulation.Outcome outcome = play(seed, told ? out::println : null);
      out.println(describe(outcome));
      well &= outcome.finding() == null;
    }
    return well;
  }

  private boolean runMany() {
    out.println("seeds from " + start);
    Batch batch = new Batch();
    Runtime.getRuntime().addShutdownHook(new Thread(batch::interrupted));
    try (ExecutorService players = Executors.newFixedThreadPool(jobs)) {
      for (int i = 0; i < jobs; i++) {
        players.execute(batch::play);
      }
    }
    return batch.report();
  }

  /// Seeds one after another, to whoever has time for one. Stories share nothing.
  private final class Batch {
    private final long begun = System.nanoTime();
    private final Map<String, Integer> counts = new TreeMap<>();
    private final Map<Excuse, Integer> excused = new EnumMap<>(Excuse.class);
    private long given;
    private long played;
    private long found;
    private long simulatedNanos;
    private boolean reported;

    void play() {
      for (OptionalLong seed = next(); seed.isPresent(); seed = next()) {
        ended(Simulator.this.play(seed.getAsLong(), null));
      }
    }

    private synchronized OptionalLong next() {
      boolean enough = given == count || elapsedMinutes() >= minutes || (found > 0 && !keepGoing);
      return enough ? OptionalLong.empty() : OptionalLong.of(start + given++);
    }

    private synchronized void ended(Simulation.Outcome outcome) {
      played++;
      outcome.counts().forEach((what, times) -> counts.merge(what, times, Integer::sum));
      simulatedNanos += outcome.simulatedNanos();
      if (played % PROGRESS_SEEDS == 0 && played < count) {
        System.err.println("so far " + rate());
      }
      outcome.excuses().forEach(excuse -> excused.merge(excuse, 1, Integer::sum));
      if (outcome.finding() != null) {
        found++;
        out.println(describe(outcome));
      }
    }

    /// The program ends; perhaps before its time.
    synchronized void interrupted() {
      if (!reported) {
        out.println("interrupted; so far " + rate());
      }
    }

    synchronized boolean report() {
      reported = true;
      counts.forEach((what, times) -> out.printf(Locale.ROOT, "%8d  %s%n", times, what));
      out.println(rate() + "; runs with an excuse: " + excuses());
      return found == 0 && played == given;
    }

    private String excuses() {
      return Arrays.stream(Excuse.values())
          .map(excuse -> excused.getOrDefault(excuse, 0) + " " + excuse.label())
          .collect(Collectors.joining(", "));
    }

    private String rate() {
      double took = elapsedMinutes();
      return String.format(
          Locale.ROOT,
          "%d seeds, %d with findings, in %.1f min: %.0f seeds/min, %.1f simulated hours/min",
          played, found, took, played / took, simulatedNanos / 3.6e12 / took);
    }

    private double elapsedMinutes() {
      return (System.nanoTime() - begun) / 6e10;
    }
  }

  private String describe(Simulation.Outcome outcome) {
    @Nullable Finding finding = outcome.finding();
    String story =
        String.format(
            Locale.ROOT,
            "seed %d: %d members, %d operations, revision %d, %d troubles, %.1f s, %d events, trace %016x",
            outcome.seed(), outcome.scenario().members(), outcome.operations(), outcome.revision(), outcome.troubles(),
            outcome.simulatedNanos() / 1e9, outcome.events(), outcome.traceHash());
    if (finding == null) {
      return story
          + ": nothing found"
          + outcome.excuses().stream().map(excuse -> "; excused: " + excuse.label()).collect(Collectors.joining());
    }
    String members =
        (membersMax == MEMBERS_MAX ? "" : " --members " + membersMax) + (isOperatorOnly ? " --operator" : "");
    return "FOUND by " + finding.judge() + ": " + finding.message() + "\n  " + story + "\n  replay: bin/sim" + members + " "
        + outcome.seed();
  }
}
