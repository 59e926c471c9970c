package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.interop.trial.Options.Kind;
import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Program;
import dev.kvorum.sim.Finding;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.SeededTest;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The trials of `bin/trial`: a few faults each in CI, and that command's default numbers in the long tier.
class ClusterTrialTest {
  private static final Program SERVER = Program.underTest();
  private static final Path TOOLS = RealPrograms.directory();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private long seed;

  @BeforeEach
  void keep(long seed) {
    this.seed = seed;
  }

  private void passes(Kind kind) throws Exception {
    passes(kind, kind.members, kind.times, "etcd");
  }

  /// @param etcd the real program that a trial of mixed clusters uses
  private void passes(Kind kind, int members, int times, String etcd) throws Exception {
    Trial.Stage stage = stage(members, times, etcd);
    System.out.println(kind.word() + ": logs and data in " + directory + ", kept if the trial fails");
    System.out.println(kind.word() + ": " + kind.trial.run(stage));
  }

  private Trial.Stage stage(int members, int times, String etcd) {
    Program other = new Program(etcd, TOOLS.resolve(etcd));
    return new Trial.Stage(
        directory, seed, new SplittableRandom(seed), members, times, Conditions.NONE, SERVER, other, TOOLS);
  }

  @CiTier
  @SeededTest
  void nothingIsLostWhenLeadersAreKilled() throws Exception {
    passes(Kind.KILLS, 3, Tier.count(3, Kind.KILLS.times), "etcd");
  }

  @CiTier
  @SeededTest
  void usersOfTheJavaClientAreToldTheTruthWhileMembersAreAway() throws Exception {
    passes(Kind.CLIENTS, 3, Tier.count(2, Kind.CLIENTS.times), "etcd");
  }

  @CiTier
  @SeededTest
  void membersOfEtcdAndOursTakeTurns() throws Exception {
    passes(Kind.EXCHANGES, 3, Tier.count(2, Kind.EXCHANGES.times), "etcd");
  }

  @CiTier
  @SeededTest
  void membersComeBackFromCrashesBehindSilentRelays() throws Exception {
    passes(Kind.CRASHES, 3, Tier.count(2, Kind.CRASHES.times), "etcd");
  }

  @CiTier
  @SeededTest
  void membersReplaceLostDamagedAndOutdatedData() throws Exception {
    passes(Kind.HEALING, 3, Tier.count(2, Kind.HEALING.times), "etcd");
  }

  @CiTier
  @SeededTest
  void aBackupInS3RestoresWhatTheClusterHad() throws Exception {
    passes(Kind.BACKUP_S3, 3, Tier.count(2, Kind.BACKUP_S3.times), "etcd");
  }

  @LongTier
  @SeededTest
  void anEncryptedBackupInFilesRestoresWhatTheClusterHad() throws Exception {
    passes(Kind.BACKUP);
  }

  @LongTier
  @SeededTest
  void smallMembersServeBesideStalledClientsAndSlowPeers() throws Exception {
    passes(Kind.PRESSURE);
  }

  /// Its leases of 4 s expire on a machine that is too slow to renew them.
  @LongTier
  @SeededTest
  void leasesOutliveAStallOfAllMembers() throws Exception {
    passes(Kind.STALLS);
  }

  @LongTier
  @SeededTest
  void aClusterGoesDownToEtcd36AndUpAgain() throws Exception {
    passes(Kind.DOWNGRADES, 3, Kind.DOWNGRADES.times, "etcd-3.6");
  }

  @LongTier
  @SeededTest
  void membersOfEtcd36AndOursTakeTurns() throws Exception {
    passes(Kind.EXCHANGES, 3, Kind.EXCHANGES.times, "etcd-3.6");
  }

  @LongTier
  @SeededTest
  void membersOfEtcdAndOursReplaceEachOther() throws Exception {
    passes(Kind.REPLACEMENTS);
  }

  @LongTier
  @SeededTest
  void aClusterGrowsAndShrinks() throws Exception {
    passes(Kind.GROWTH);
  }

  @LongTier
  @SeededTest
  void aSnapshotOfAClusterInUseIsRestored() throws Exception {
    passes(Kind.RESTORES);
  }

  @LongTier
  @SeededTest
  void nothingIsLostInNetworkPartitions() throws Exception {
    passes(Kind.PARTITIONS);
  }

  @LongTier
  @SeededTest
  void usersOfTheJavaClientAreToldTheTruthInNetworkPartitions() throws Exception {
    passes(Kind.CUTS);
  }

  @LongTier
  @SeededTest
  void aShortEnduranceRunFindsPlantedLeaks() throws IOException {
    Endurance leaking = new Endurance(false, "-javaagent:" + PlantedLeak.pack(directory));

    assertThatExceptionOfType(Finding.Found.class)
        .isThrownBy(() -> leaking.run(stage(3, 15, "etcd")))
        .satisfies(found -> System.out.println(found.getMessage()))
        .satisfies(
            found ->
                assertThat(String.valueOf(found.getMessage()).lines().findFirst().orElseThrow())
                    .contains("no figure grows", Figure.HEAP.title, Figure.DESCRIPTORS.title));
  }
}
