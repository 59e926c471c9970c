package dev.kvorum.interop.trial;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kvorum.interop.GoProgram;
import dev.kvorum.interop.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A little of what `bin/trial` does at length: as much as is over in three minutes.
class ClusterTrialTest {
  private static final Program SERVER = new Program("ours", Repository.server());

  @TempDir Path directory;

  private void passes(Trial trial, int members, int times) {
    passes(trial, members, times, null, null);
  }

  /// @param etcd which of the real programs it is mixed with
  private void passesBeside(String etcd, Trial trial, int times) throws IOException, InterruptedException {
    Optional<Path> tools = GoProgram.realPrograms();
    assumeTrue(tools.isPresent(), "Go is not installed");
    passes(trial, 3, times, new Program(etcd, tools.get().resolve(etcd)), tools.get());
  }

  private void passes(Trial trial, int members, int times, @Nullable Program etcd, @Nullable Path tools) {
    int seed = new SplittableRandom().nextInt(Integer.MAX_VALUE);
    System.out.println(trial.getClass().getSimpleName() + ": seed " + seed);
    SplittableRandom random = new SplittableRandom(seed);
    String seen = trial.run(new Trial.Stage(directory, random, members, times, SERVER, etcd, tools));
    System.out.println(trial.getClass().getSimpleName() + ": " + seen);
  }

  @Test
  void nothingIsLostWhenLeadersAreKilled() {
    passes(new Kills(), 3, 3);
  }

  @Test
  void usersOfTheJavaClientAreToldTheTruthWhileMembersAreAway() {
    passes(new Clients(false), 3, 2);
  }

  @Test
  void leasesOutliveAStallOfAllMembers() {
    passes(new Stalls(), 3, 1);
  }

  @Test
  void membersOfEtcdAndOursTakeTurns() throws IOException, InterruptedException {
    passesBeside("etcd", new Walk(Walk.Way.EXCHANGE), 2);
  }

  @Test
  void aClusterGoesDownToEtcd36AndUpAgain() throws IOException, InterruptedException {
    passesBeside("etcd-3.6", new Downgrades(), 1);
  }
}
