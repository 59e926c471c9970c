package dev.kvorum.sim.part;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.kvorum.sim.world.Trace;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.util.SplittableRandom;

/// The parts alone, without a cluster around them.
class LivesTest {
  private static final int DISKS = Tier.count("kvorum.disks", 40, 300);
  private static final int LIVES = 40;

  private interface Part {
    Lives on(SplittableRandom random, Trace trace);
  }

  private static void play(long first, Part part) {
    for (long seed = first; seed < first + DISKS; seed++) {
      Lives lives = part.on(new SplittableRandom(seed), new Trace(null));
      assertThatCode(() -> lives.play(LIVES)).as("-Dkvorum.seed=%d", seed).doesNotThrowAnyException();
    }
  }

  @SeededTest
  void aLogKeepsWhatItAcknowledgedHoweverItsProcessesEnd(long seed) {
    play(seed, LogLives::new);
  }

  @SeededTest
  void aDatabaseIsInAStateThatItWasInHoweverItsProcessesEnd(long seed) {
    play(seed, DatabaseLives::new);
  }
}
