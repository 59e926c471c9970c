package dev.kvorum.sim.cluster;

import dev.kvorum.member.config.BatchSizes;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.member.config.IndexFileOptions;
import dev.kvorum.raft.RaftConfig;
import dev.kvorum.sim.net.Weather;
import dev.kvorum.sim.world.LatentDisk;
import dev.kvorum.wal.WalOptions;
import java.util.List;
import java.util.SplittableRandom;

/// The shape of one run: all that is drawn once, before anything happens.
///
/// @param members how many found the cluster
/// @param actOneNanos how long faults may happen
/// @param troubleEveryNanos the usual time between two faults; 0 for a run without
/// @param clients how many ask for keys
/// @param opsEach how many requests each of them makes in act one
/// @param keys how many keys they share
/// @param drift of members' clocks: each runs at a rate within 1 ± this
/// @param diskFaults whether disks may fail, and not only lose power
/// @param reconfigures whether members come and go
/// @param sizes of messages and files
/// @param extras what else there is in the story
/// @param healing how members find damage, and whether they heal themselves
/// @param noise the noisy clients, and the limits of fair admission
public record Scenario(
    int members,
    long actOneNanos,
    long troubleEveryNanos,
    int clients,
    int opsEach,
    int keys,
    int valueBytesMax,
    double drift,
    boolean preVote,
    boolean diskFaults,
    boolean reconfigures,
    long snapshotCount,
    long snapshotCatchupEntries,
    long backendBatchNanos,
    int backendBatchOperations,
    int compactionBatchLimit,
    long progressNotifyNanos,
    int rejectPerMille,
    LatentDisk.Speed speed,
    Weather weather,
    Sizes sizes,
    Extras extras,
    HealingPlan healing,
    NoisePlan noise) {

  /// How much goes into one of what is large elsewhere: the smaller, the more of them there are in a story.
  ///
  /// @param raftLimits of messages, and of what is on its way in them
  /// @param walOptions of the log's segments and its buffer
  /// @param batches of defragmentations, compactions and watchers
  public record Sizes(RaftConfig.Limits raftLimits, WalOptions walOptions, BatchSizes batches) {
    /// Segments are long enough never to be full, and to be read as a whole at each start.
    private static final WalOptions LOG = new WalOptions(4 << 20, 1 << 20, false);

    static final Sizes DEFAULT = new Sizes(RaftConfig.Limits.ETCD, LOG, BatchSizes.DEFAULT);

    /// With small batches, a few changes lead to an index file, which is written in several steps. In a third of
    /// these scenarios, every database counts as large.
    IndexFileOptions indexFile() {
      long readBytesMax = batches.defragmentKeys() == 2 ? 0 : IndexFileOptions.DEFAULT.readBytesMax();
      return batches.equals(BatchSizes.DEFAULT)
          ? IndexFileOptions.DEFAULT
          : new IndexFileOptions(batches.prunedEntries(), 250_000_000L * batches.indexLeaves(), 64, readBytesMax);
    }

    /// With small WAL segments, a start takes a snapshot when the log has a quarter of a segment to load.
    long loadedLogBytesMax() {
      return walOptions.equals(LOG) ? Long.MAX_VALUE : walOptions.segmentBytes() / 4;
    }

    private static Sizes draw(SplittableRandom random, boolean small) {
      RaftConfig.Limits limits =
          new RaftConfig.Limits(
              random.nextInt(4) == 0 ? 0 : 16L << random.nextInt(12),
              64L << random.nextInt(14),
              RaftConfig.UNLIMITED,
              1 + random.nextInt(1 << random.nextInt(8)),
              0);
      WalOptions log = new WalOptions(4_096L << random.nextInt(10), 4_096 << Math.max(0, random.nextInt(10) - 4), false);
      BatchSizes batches =
          BatchSizes.of(
              1 << random.nextInt(3),
              1 << random.nextInt(5),
              1 << random.nextInt(10),
              1 << random.nextInt(6),
              1 << random.nextInt(1 + random.nextInt(11)),
              random.nextInt(6));
      return new Sizes(
          random.nextBoolean() ? limits : RaftConfig.Limits.ETCD,
          small || random.nextBoolean() ? log : LOG,
          small || random.nextBoolean() ? batches : BatchSizes.DEFAULT);
    }
  }

  /// What is in some stories only, each drawn by itself.
  ///
  /// @param backsUp whether somebody has the database streamed
  /// @param movesLeader whether the operator moves leadership
  /// @param quotaBytes of the database; [#QUOTA_NONE] where it is never reached
  /// @param rots whether files of machines that are off rot
  /// @param losesFiles whether they are lost whole
  /// @param pausesLeaders whether leaders are paused, or cut off, for longer than an election takes
  /// @param leavesBehind whether members are left behind for so long that they need the leader's database
  /// @param strictReconfig whether members are let come and go only while all are well
  /// @param strikes whether members are struck where it hurts
  /// @param leaseCheckpoint whether leaders tell the others how much time leases have left
  /// @param longLeases a story of many minutes with leases of more than the five that are between two checkpoints
  /// @param hearsLate whether members hear everything late, and after a pause all at once
  /// @param silentCrashes whether members crash while the connections to them stay open and silent
  public record Extras(
      boolean backsUp,
      boolean movesLeader,
      long quotaBytes,
      boolean rots,
      boolean losesFiles,
      boolean pausesLeaders,
      boolean leavesBehind,
      boolean strictReconfig,
      boolean strikes,
      boolean leaseCheckpoint,
      boolean longLeases,
      boolean hearsLate,
      boolean silentCrashes) {
    public static final long QUOTA_NONE = 2L << 30;

    public boolean hasQuota() {
      return quotaBytes < QUOTA_NONE;
    }

    static Extras draw(
        SplittableRandom random,
        int members,
        int valueBytesMax,
        boolean leavesBehind,
        boolean strikes,
        boolean longLeases,
        boolean selfHeals,
        boolean hasDefaults) {
      long quotaLeast = valueBytesMax > 100 ? 160 << 10 : 32 << 10; // an empty database has five pages
      boolean pausesLeaders = random.nextInt(4) == 0;
      return new Extras(
          random.nextInt(3) == 0,
          pausesLeaders || random.nextInt(3) == 0, // what one remembers of an earlier leadership counts, too
          random.nextInt(4) == 0 && !hasDefaults ? quotaLeast << random.nextInt(3) : QUOTA_NONE,
          random.nextInt(4) == 0 && !selfHeals,
          random.nextInt(6) == 0 && !selfHeals,
          pausesLeaders,
          leavesBehind,
          random.nextInt(leavesBehind ? 8 : 2) == 0,
          strikes,
          longLeases || random.nextInt(4) == 0,
          longLeases,
          members > 2 && random.nextInt(3) == 0,
          members > 1 && random.nextInt(leavesBehind ? 3 : 6) == 0 && !longLeases);
    }
  }

  public boolean selfHeals() {
    return healing.options().selfHeal();
  }

  /// In half of the self-healing runs with a quota. It draws no number, so that the other runs keep their traces.
  public boolean compactsAtQuota() {
    return selfHeals() && extras.hasQuota() && keys % 2 == 1;
  }

  /// No client asks for a longer lease.
  public int leaseSecondsMax() {
    return extras.longLeases() ? 365 : 22;
  }

  public static Scenario draw(SplittableRandom random, int membersMax) {
    boolean longLeases = random.nextInt(40) == 0;
    boolean leavesBehind = random.nextInt(4) == 0 && !longLeases;
    boolean strikes = random.nextInt(leavesBehind ? 2 : 5) == 0 && !longLeases;
    int drawn = random.nextInt(3) == 0 ? 1 : 1 + random.nextInt(longLeases ? 3 : 7);
    boolean selfHeals = random.nextInt(5) < 2 && !longLeases;
    boolean hasDefaults = selfHeals && random.nextInt(8) == 0;
    int founders = selfHeals ? HealingPlan.drawFounders(random) : leavesBehind ? 3 + drawn / 2 : drawn;
    int members = Math.min(membersMax, founders);
    boolean calm = random.nextInt(selfHeals ? 5 : 10) == 0;
    boolean slow = random.nextInt(6) == 0;
    int clients = 2 + random.nextInt(10);
    int valueBytesMax = random.nextInt(4) == 0 ? 4_000 : 40;
    return new Scenario(
        members,
        (longLeases ? 330 + random.nextLong(150) : 10 + random.nextLong(leavesBehind ? 15 : 50)) * 1_000_000_000L,
        calm ? 0 : (longLeases ? 10_000_000_000L : 300_000_000L) << random.nextInt(5),
        clients,
        20 + random.nextInt(400) / clients * 3,
        2 + random.nextInt(18),
        valueBytesMax,
        random.nextInt(3) == 0 ? 0.02 : 0.0005,
        random.nextInt(5) != 0,
        random.nextInt(3) == 0,
        random.nextInt(leavesBehind ? 2 : 3) == 0 && !selfHeals,
        5L << random.nextInt(leavesBehind ? 2 : 10),
        1L << random.nextInt(leavesBehind ? 2 : 9),
        (1L << random.nextInt(8)) * 1_000_000,
        1 << random.nextInt(12),
        1 << random.nextInt(8),
        (1 + random.nextInt(20)) * 100_000_000L,
        random.nextInt(8) == 0 ? 20 : 0,
        new LatentDisk.Speed(
            2_000L << random.nextInt(4),
            (slow ? 4_000_000L : 100_000L) << random.nextInt(4),
            // a leader whose disk hangs for an election timeout is no more, and the next gives leases all their time again
            random.nextInt(3) == 0 && !longLeases ? random.nextInt(30) : 0,
            20_000_000L << random.nextInt(8)),
        Weather.draw(random),
        Sizes.draw(random, leavesBehind || strikes),
        Extras.draw(random, members, valueBytesMax, leavesBehind, strikes, longLeases, selfHeals, hasDefaults),
        HealingPlan.draw(random, selfHeals, hasDefaults, members, membersMax),
        hasDefaults ? NoisePlan.NONE : NoisePlan.draw(random));
  }

  /// The operator makes room under a quota only among the keys of the other clients.
  public boolean hasNoiseAmongFaults() {
    return noise.isNoisy() && !extras.hasQuota();
  }

  public boolean hasStarvationRun() {
    return noise.isNoisy() && noise.isFair();
  }

  /// A small cluster with the same limits of fair admission, quick disks and no faults.
  public Scenario withoutFaults(SplittableRandom random) {
    int size = Math.min(members, 3);
    BatchSizes batches = BatchSizes.of(2_000, 16, 2 << random.nextInt(2), 100, 128, 4);
    return new Scenario(
        size, 0, 0, 0, 0, keys, valueBytesMax, drift, true, false, false, 10_000, 5_000, 100_000_000, 1_000, 100,
        1_000_000_000, 0, LatentDisk.Speed.QUICK, Weather.FAIR, new Sizes(RaftConfig.Limits.ETCD, Sizes.LOG, batches),
        new Extras(
            false, false, Extras.QUOTA_NONE, false, false, false, false, true, false, false, false, false, false),
        new HealingPlan(HealingOptions.DEFAULT, size, 0, false, false, false), noise.withoutQuota());
  }

  /// Some voters with `--cluster-commands`, the same disks and weather, and no faults of their own.
  public Scenario withCommands(SplittableRandom random) {
    int size = List.of(1, 2, 3, 3, 3, 3, 5).get(random.nextInt(7));
    HealingOptions options = HealingOptions.DEFAULT.withSelfHeal().withCommands();
    return new Scenario(
        size, 0, 0, 0, 0, keys, 40, drift, preVote, false, false, snapshotCount, snapshotCatchupEntries,
        backendBatchNanos, backendBatchOperations, compactionBatchLimit, progressNotifyNanos, 0, LatentDisk.Speed.QUICK,
        weather, sizes, withoutFaults(random).extras, new HealingPlan(options, size, 0, false, false, false),
        NoisePlan.NONE);
  }
}
