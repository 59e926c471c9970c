package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.sim.backup.MemoryStore;
import dev.kvorum.sim.backup.StoreFault;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Several members write to the store at once, far more often than in a random run.
class BackupTakeoverTest {
  private static final BackupOptions OPTIONS = new BackupOptions(SECOND / 4, SECOND, 3 * SECOND, 0, 1, 32 << 10);

  @SeededTest
  void theUploadsOfFormerLeadersDoNoHarm(long seed) {
    BackupStage run = new BackupStage(seed, Scenarios.quiet(false), OPTIONS, BackupKeys.NONE, new MemoryStore());
    SplittableRandom random = run.stage.random.split();
    for (int round = 0; round < Tier.count(5, 40); round++) {
      for (int step = 0; step < 4; step++) {
        run.backup.inject(StoreFault.values()[random.nextInt(StoreFault.values().length)], List.of(run.leader()));
        run.write(random.nextInt(1 << random.nextInt(6)));
        run.stage.pass(random.nextLong(SECOND));
        run.stage.moveLeaderTo(run.cluster.nodes().get(random.nextInt(3)));
      }
      run.stage.ask(run.leader(), new Request.Compact(run.stage.memory.newestRevision(), true));
      assertThat(run.examine().problems()).isEmpty();
    }
    assertThat(run.store.list("")).hasSize(1);
  }

  @Test
  void aBriefLeaderDoesNotContinueTheSegmentsOfItsEarlierLeadership() {
    BackupStage run = new BackupStage(3);
    Node first = run.leader();
    Node second = run.follower();
    run.stage.moveLeaderTo(second);
    run.stage.pass(3 * SECOND);
    run.backup.inject(StoreFault.HANG, List.of(first, second));

    run.stage.moveLeaderTo(first);
    run.write(1);
    run.stage.moveLeaderTo(second);
    List<String> before = run.objects();
    run.backup.inject(StoreFault.NONE, List.of(first));
    run.stage.pass(3 * SECOND);

    assertThat(run.objects()).isEqualTo(before);
    run.assertOneHistory(0);
  }
}
