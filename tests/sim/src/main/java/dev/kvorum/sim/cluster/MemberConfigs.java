package dev.kvorum.sim.cluster;

import dev.kvorum.member.config.MemberConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The configuration that a [Scenario] gives to a member.
final class MemberConfigs {
  /// Short enough for the length of a run.
  static final long AT_QUOTA_NANOS = 3_000_000_000L;

  private MemberConfigs() {}

  /// @param listed the value of `--initial-cluster`
  static MemberConfig of(Scenario scenario, String name, Map<String, List<String>> listed) {
    MemberConfig config =
        MemberConfig.of(name, Path.of("/" + name))
            .withAdvertised(Node.urls(name), List.of("http://" + name + ":2379"))
            .withCluster(options -> options.withInitial(listed).withToken(Cluster.TOKEN))
            .withHealing(defaults -> scenario.healing().options());
    return scenario.healing().hasDefaults() ? config : scenario.noise().configure(tuned(config, scenario));
  }

  private static MemberConfig tuned(MemberConfig config, Scenario scenario) {
    return config
        .withCluster(options -> options.withStrictReconfigCheck(scenario.extras().strictReconfig()))
        .withRaft(raft -> raft.withPreVote(scenario.preVote()).withLimits(scenario.sizes().raftLimits()))
        .withLog(
            log ->
                log.withWal(scenario.sizes().walOptions())
                    .withSnapshotEntries(scenario.snapshotCount())
                    .withCatchupEntries(scenario.snapshotCatchupEntries())
                    .withLoadedBytesMax(scenario.sizes().loadedLogBytesMax()))
        .withBackend(
            backend ->
                backend.withQuotaBytes(scenario.extras().quotaBytes())
                    .withCommitNanos(scenario.backendBatchNanos())
                    .withCommitOperations(scenario.backendBatchOperations())
                    .withIndexFile(scenario.sizes().indexFile()))
        .withCompaction(
            compaction ->
                compaction.withBatchRevisions(scenario.compactionBatchLimit())
                    .withAtQuotaNanos(scenario.compactsAtQuota() ? AT_QUOTA_NANOS : 0))
        .withLeases(leases -> leases.withCheckpoint(scenario.extras().leaseCheckpoint()))
        .withRequests(requests -> requests.withProgressNanos(scenario.progressNotifyNanos()))
        .withBatches(scenario.sizes().batches());
  }
}
