package dev.kvorum.sim.mutant;

import dev.kvorum.sim.Finding;
import dev.kvorum.sim.Simulation;
import dev.kvorum.sim.Simulator;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.instrument.Instrumentation;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The program of a [SearchProcess]. It plays seeds against one mutant after another, and answers each line of its
/// input with a verdict.
///
/// A new JVM takes as long as forty seeds to compile the simulator. So this one redefines the mutant's classes in
/// place. If that is not possible, it loads all classes again for that mutant.
public final class Search {
  static final String VERDICT = "verdict\t";

  private static final String UNDECIDED = "undecided";

  private static @Nullable Instrumentation instrumentation;

  private final long start;
  private final long seedsMax;
  private final long deadlineNanos;
  private long played;

  private Search(long start, long seedsMax, long timeoutNanos) {
    this.start = start;
    this.seedsMax = seedsMax;
    this.deadlineNanos = System.nanoTime() + timeoutNanos;
  }

  /// The name of the check that fails with a seed, or null. Each class loader has its own.
  public static final class FailedCheck implements LongFunction<@Nullable String> {
    @Override
    public @Nullable String apply(long seed) {
      Finding finding = Simulation.play(seed, Simulator.MEMBERS_MAX, null).finding();
      return finding == null ? null : finding.judge();
    }
  }

  public static void premain(String options, Instrumentation given) {
    instrumentation = given;
  }

  public static void main(String[] arguments) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split("\t", 4);
      Search search = new Search(Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]));
      String judge = search.run(Path.of(words[3]));
      System.out.println(VERDICT + search.played + "\t" + Objects.requireNonNullElse(judge, ""));
    }
  }

  /// @return the first check that fails with a seed that passes without the mutant, or null
  private @Nullable String run(Path classes) throws IOException, ReflectiveOperationException {
    try (URLClassLoader loader = Planted.newClassLoader(classes)) {
      while (true) {
        String judge;
        try (Redefinition redefined = Redefinition.tryWith(Objects.requireNonNull(instrumentation), classes)) {
          judge = nextFinding(redefined == null ? failedCheckIn(loader) : new FailedCheck());
        }
        if (judge == null || new FailedCheck().apply(start + played - 1) == null) {
          return judge;
        }
      }
    }
  }

  @SuppressWarnings("unchecked")
  private static LongFunction<@Nullable String> failedCheckIn(ClassLoader loader) throws ReflectiveOperationException {
    Object check = loader.loadClass(FailedCheck.class.getName()).getConstructor().newInstance();
    return (LongFunction<@Nullable String>) check;
  }

  private @Nullable String nextFinding(LongFunction<@Nullable String> failedCheck) {
    while (played < seedsMax && System.nanoTime() - deadlineNanos < 0) {
      String judge = failedCheck.apply(start + played++);
      if (judge != null && !judge.equals(UNDECIDED)) {
        return judge;
      }
    }
    return null;
  }
}
