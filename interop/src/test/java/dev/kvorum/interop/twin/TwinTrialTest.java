package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.interop.twin.Scenario.Severity;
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
  private static final Scenario SLOW_DISKS = scenario(Fault.SLOW_WAL, Target.ALL, 0, 1, 2);
  private static final Scenario LOST_QUORUM = scenario(Fault.PAUSE, Target.MAJORITY, 1, 2);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private static Scenario scenario(Fault fault, Target target, Integer... members) {
    return new Scenario(0, 0, fault, target, List.of(members), Severity.HIGH, Load.STEADY, 512, null);
  }

  private List<Finding> findings(Program server, Scenario scenario) throws IOException {
    return new TwinTrial(Repository.root(), RealPrograms.directory(), RealPrograms.etcd(), server, TwinTrial.PLAYS)
        .run(scenario, directory)
        .findings();
  }

  @Test
  void etcdDoesNotDifferFromItself() throws IOException {
    assertThat(findings(RealPrograms.etcd(), LOST_QUORUM)).isEmpty();
  }

  @Test
  void anEtcdThatElectsLateIsFound() throws IOException {
    Program late = new Program("late", List.of(RealPrograms.etcd().executable().toString(), "--election-timeout=9000"));
    assertThat(findings(late, scenario(Fault.PAUSE, Target.LEADER, 0)))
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
