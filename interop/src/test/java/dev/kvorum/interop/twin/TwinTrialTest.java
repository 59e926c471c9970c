package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.interop.twin.Frequencies.Count;
import dev.kvorum.interop.twin.Scenario.Target;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Tests the trial itself, and two scenarios that Kvorum once failed. `bin/long-tests twin` plays the others.
@LongTier
class TwinTrialTest {
  private static final Scenario SLOW_DISKS = Examples.of(Fault.SLOW_WAL, Target.ALL, 0, 1, 2);
  private static final Scenario LOST_QUORUM = Examples.of(Fault.PAUSE, Target.MAJORITY, 1, 2);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private List<Finding> findings(Program server, Scenario scenario) throws IOException {
    TwinTrial trial =
        new TwinTrial(Repository.root(), RealPrograms.directory(), RealPrograms.etcd(), server, Frequencies.PLAYS_MAX);
    return trial.run(scenario, directory).findings().stream().map(Count::finding).toList();
  }

  @Test
  void etcdDoesNotDifferFromItself() throws IOException {
    assertThat(findings(RealPrograms.etcd(), LOST_QUORUM)).isEmpty();
  }

  @Test
  void anEtcdThatElectsLateIsFound() throws IOException {
    String lastFlag = "exec \"$0\" \"$@\" --election-timeout=9000"; // overrides the trial's own
    Program late = new Program("late", List.of("sh", "-c", lastFlag, RealPrograms.etcd().executable().toString()));
    assertThat(findings(late, Examples.of(Fault.PAUSE, Target.LEADER, 0)))
        .map(Finding::toString)
        .anyMatch(finding -> finding.startsWith("go@m1 put later-recovery"));
  }

  @Test
  void slowDisksOfAllMembersDoNoMoreHarmThanOnEtcd() throws IOException {
    assertThat(findings(Program.underTest(), SLOW_DISKS)).isEmpty();
  }

  @Test
  void aLostQuorumDoesNoMoreHarmThanOnEtcd() throws IOException {
    assertThat(findings(Program.underTest(), LOST_QUORUM)).isEmpty();
  }
}
