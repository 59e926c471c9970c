package dev.kvorum.sim.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Repository;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// The list of mutants keeps up with the sources, and the simulator with the mutants. `bin/mutants` plays them all.
class MutantsTest {
  private static final int DRAWN = 2;

  /// Ten times what the rarest of the quick ones took: how busy the machine is must not decide.
  private static final int SEEDS_MAX = 300;

  /// For a mutant that makes a story endless.
  private static final double MINUTES_MAX = 15;

  @Test
  void eachMutantCanBePlantedAndCompiled() throws IOException {
    List<Mutant> all = all();
    assertThat(all).hasSizeGreaterThanOrEqualTo(30);
    for (Mutant mutant : all) {
      assertThat(mutant.plant(Repository.root())).as(mutant.name()).isNotEmpty();
    }
    // Compiling is the slow part, so only the long tier compiles all mutants.
    for (Mutant mutant : all.subList(0, Tier.count(1, all.size()))) {
      Planted.plant(mutant, Repository.root()).close();
    }
  }

  /// A few of those that are found soon, with seeds that nobody has played.
  @LongTier
  @SeededTest
  void mutantsDrawnByChanceAreFound(long seed) throws IOException, InterruptedException {
    List<Mutant> left = new ArrayList<>(all().stream().filter(mutant -> mutant.rarity() == Mutant.Rarity.QUICK).toList());
    SplittableRandom random = new SplittableRandom(seed);
    for (int i = 0; i < DRAWN; i++) {
      Mutant mutant = left.remove(random.nextInt(left.size()));
      try (Planted planted = Planted.plant(mutant, Repository.root())) {
        Planted.Verdict verdict = planted.play(seed, SEEDS_MAX, MINUTES_MAX);
        System.out.println(mutant.name() + ": " + verdict + ", seeds from " + seed);
        assertThat(verdict.isFound()).as("%s, with -Dkvorum.seed=%d", mutant.name(), seed).isTrue();
      }
    }
  }

  private static List<Mutant> all() throws IOException {
    return Mutant.read(Repository.root().resolve(Mutant.LIST));
  }
}
