package dev.kvorum.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The simulator as a whole: fresh seeds find nothing, and a seed is one story.
class SimulationTest {
  private static final int SEEDS = Tier.count(3, 30);

  /// The tests share their runs, because a run takes seconds.
  private static final Map<Long, Simulation.Outcome> OUTCOMES = new HashMap<>();

  private static Simulation.Outcome outcomeOf(long seed) {
    return OUTCOMES.computeIfAbsent(seed, _ -> Simulation.play(seed, Simulator.MEMBERS_MAX, null));
  }

  /// The seeds are fresh in the long tier. The quick tier plays the first fixed ones.
  @SeededTest
  void freshSeedsFindNothing(long first) {
    for (long seed = first; seed < first + SEEDS; seed++) {
      assertThat(outcomeOf(seed).finding()).as("replay: bin/sim %d", seed).isNull();
    }
  }

  @SeededTest
  void theRunsWithAnOperatorFindNothing(long first) {
    for (long seed = first; seed < first + SEEDS; seed++) {
      Simulation.Outcome outcome = Simulation.playOperator(seed, Simulator.MEMBERS_MAX, null);

      assertThat(outcome.finding()).as("replay: bin/sim --operator %d", seed).isNull();
      assertThat(outcome.counts()).containsKey("run: operator");
    }
  }

  @SeededTest
  void aSeedIsTheSameStoryTwiceAlsoIfItsTraceIsPrinted(long seed) {
    List<String> lines = new ArrayList<>();
    assertThat(Simulation.play(seed, Simulator.MEMBERS_MAX, lines::add)).as("seed %d", seed).isEqualTo(outcomeOf(seed));
    assertThat(lines).hasSizeGreaterThan(1_000);
  }

  /// Another JVM has other identity hash codes, another salt for unordered sets, another heap.
  @LongTier
  @SeededTest
  void aSeedIsTheSameStoryInAnotherJvm(long seed) throws IOException, InterruptedException {
    Process other =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockExperimentalVMOptions", "-XX:hashCode=0",
                "--add-exports=java.base/jdk.internal.vm=ALL-UNNAMED",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                Simulator.class.getName(),
                Long.toString(seed))
            .redirectErrorStream(true)
            .start();
    String said = new String(other.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    other.waitFor();
    assertThat(said).as("seed %d", seed).contains("trace %016x".formatted(outcomeOf(seed).traceHash()));
  }
}
