package dev.kvorum.server;

import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.env.store.StoreUrl;
import dev.kvorum.member.config.AutoCompaction;
import dev.kvorum.member.config.ClusterOptions;
import dev.kvorum.member.config.CompactionOptions;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.quota.PrefixQuota;
import dev.kvorum.node.NodeSettings;
import dev.kvorum.node.QuotaSource;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.node.call.SendAway;
import dev.kvorum.node.log.Rotation;
import dev.kvorum.server.config.FeatureGates.Gate;
import dev.kvorum.server.config.GoPath;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.QuotaFile;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ValueException;
import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Converts a server's configuration to the settings of its node. It loads no class of Netty.
public final class MemberSettings {
  private static final long MEGABYTE = 1024 * 1024;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private MemberSettings() {}

  /// @throws IOException when a path or the backup URL is not valid
  public static NodeSettings ofNode(ServerConfig config) throws IOException {
    return ofNode(config, NodeSettings.STALL_NANOS);
  }

  /// @param stallNanos how long a large response waits for a client that does not read
  static NodeSettings ofNode(ServerConfig config, long stallNanos) throws IOException {
    ServerConfig.Auth auth = config.auth();
    ServerConfig.Audit audit = config.audit();
    return new NodeSettings(
        of(config),
        new NodeSettings.Auth(auth.token(), TimeUnit.SECONDS.toNanos(auth.tokenTtlSeconds()), auth.bcryptCost()),
        audit.path().isEmpty() ? null : new NodeSettings.Audit(auditFile(audit), rotation(audit.rotation())),
        config.backup().url().isEmpty() ? null : backupOf(config.backup()),
        config.backend().quotaFile().isEmpty() ? null : quotasOf(config.backend().quotaFile()),
        new RpcDispatcher.Limits(
            requestBytesMax(config), config.limits().warningUnaryRequestNanos(), stallNanos,
            SendAway.valueOf(config.limits().sendClientsAway().toUpperCase(Locale.ROOT))),
        config.monitoring().extensive(),
        true);
  }

  static int requestBytesMax(ServerConfig config) {
    return Math.clamp(config.limits().maxRequestBytes(), 0, Integer.MAX_VALUE / 4);
  }

  static MemberConfig of(ServerConfig config) {
    return config.healing().readReplica() ? ofAnyRole(config).asReadReplica() : ofAnyRole(config);
  }

  private static MemberConfig ofAnyRole(ServerConfig config) {
    return MemberConfig.of(config.name(), config.dataDir())
        .withWalDir(config.walDir())
        .withAdvertised(
            GoUrl.texts(config.listeners().advertisePeer()), GoUrl.texts(config.listeners().advertiseClient()))
        .withCluster(cluster -> clusterOf(config, cluster))
        .withRaft(
            raft ->
                raft.withTickNanos(config.raft().heartbeatMillis() * NANOS_PER_MILLI)
                    .withElectionTicks(config.raft().electionTicks())
                    .withPreVote(config.raft().preVote())
                    .withLeaderPriority(config.raft().leaderPriority())
                    .withFastFirstElection(config.raft().tickAdvance()))
        .withLog(
            log ->
                log.withWal(log.wal().withUnsafeNoSync(config.unsafeNoSync()))
                    .withSnapshotEntries(config.raft().snapshotCount())
                    .withCatchupEntries(config.raft().snapshotCatchupEntries())
                    .withFilesMax(toInt(config.raft().maxWals()), toInt(config.raft().maxSnapshots())))
        .withBackend(
            backend ->
                backend.withQuotaBytes(config.backend().quotaBytes())
                    .withCommitNanos(config.backend().batchIntervalNanos())
                    .withCommitOperations(toInt(config.backend().batchLimit()))
                    .withDefragmentFreeBytes(config.backend().defragThresholdMegabytes() * MEGABYTE))
        .withCompaction(
            compaction ->
                compaction.withAuto(autoCompaction(config.compaction()))
                    .withAtQuotaNanos(config.compaction().atQuota() ? CompactionOptions.AT_QUOTA_NANOS : 0)
                    .withBatchRevisions(toInt(config.compaction().batchLimit()))
                    .withPauseNanos(config.compaction().sleepNanos()))
        .withLeases(
            leases ->
                leases.withCheckpoint(config.gates().isOn(Gate.LeaseCheckpoint))
                    .withPersistCheckpoints(config.gates().isOn(Gate.LeaseCheckpointPersist))
                    .withRevokeFirst(config.gates().isOn(Gate.PriorityRequest)))
        .withCorruption(
            corruption ->
                corruption.withInitial(config.gates().isOn(Gate.InitialCorruptCheck))
                    .withEveryNanos(config.checks().corruptNanos())
                    .withCompactedEveryNanos(
                        config.gates().isOn(Gate.CompactHashCheck) ? config.checks().compactHashNanos() : 0))
        .withHealing(defaults -> healingOf(config))
        .withRequests(
            requests ->
                requests.withBytesMax(toInt(config.limits().maxRequestBytes()))
                    .withTxnOperationsMax(toInt(config.limits().maxTxnOps()))
                    .withSlowNanos(config.limits().warningApplyNanos())
                    .withFair(config.limits().fairAdmission())
                    .withProgressNanos(config.limits().watchProgressNotifyNanos()));
  }

  private static HealingOptions healingOf(ServerConfig config) {
    ServerConfig.Healing flags = config.healing();
    return new HealingOptions(
        flags.autoJoin(), !config.bootstrap().existing(), flags.selfHeal(), toInt(flags.setAsideMax()),
        flags.backoffNanos(), toInt(flags.defragmentPercent()), flags.defragmentBytesMin(), flags.checksums(),
        flags.scrubBytesPerSecond(), flags.compareNanos(), flags.allowsCommands());
  }

  private static NodeSettings.Backup backupOf(ServerConfig.Backup flags) throws IOException {
    BackupOptions options =
        new BackupOptions(
            flags.intervalNanos(), BackupOptions.IDLE_NANOS, flags.snapshotNanos(), flags.retentionNanos(),
            toInt(flags.retentionCount()), flags.bufferBytes());
    try {
      Path keyFile = flags.keyFile().isEmpty() ? null : GoPath.of(flags.keyFile());
      return new NodeSettings.Backup(StoreUrl.parse(flags.url()), keyFile, options, flags.autoRestore());
    } catch (ParseException | ValueException e) {
      throw new IOException("cannot open the backup: " + e.getMessage(), e);
    }
  }

  private static QuotaSource quotasOf(String name) throws IOException {
    try {
      QuotaFile file = new QuotaFile(name);
      return () -> read(file);
    } catch (ValueException e) {
      throw new IOException("cannot open the quota file: " + e.getMessage(), e);
    }
  }

  private static List<PrefixQuota> read(QuotaFile file) throws IOException {
    try {
      return file.read().stream().map(MemberSettings::quotaOf).toList();
    } catch (ValueException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static PrefixQuota quotaOf(QuotaFile.Quota read) {
    return new PrefixQuota(read.prefix(), read.bytesMax(), read.keysMax(), read.countsHistory(), read.isWarnOnly());
  }

  private static Path auditFile(ServerConfig.Audit audit) throws IOException {
    try {
      return GoPath.of(audit.path());
    } catch (ValueException e) {
      throw new IOException("cannot open the audit log: " + e.getMessage(), e);
    }
  }

  /// The rotation settings of a log, as the node's type.
  public static Rotation rotation(ServerConfig.LogRotation flags) {
    return new Rotation(
        flags.maxMegabytes(), flags.maxAgeDays(), flags.maxBackups(), flags.localTime(), flags.compress());
  }

  private static ClusterOptions clusterOf(ServerConfig config, ClusterOptions cluster) {
    Map<String, List<String>> initial = new TreeMap<>();
    config.bootstrap().cluster().forEach((name, urls) -> initial.put(name, GoUrl.texts(urls)));
    return cluster.withInitial(initial)
        .withToken(config.bootstrap().token())
        .withForceNew(config.bootstrap().forceNewCluster())
        .withStrictReconfigCheck(config.bootstrap().strictReconfigCheck())
        .withLearnersMax(config.maxLearners());
  }

  private static AutoCompaction autoCompaction(ServerConfig.Compaction config) {
    if (config.retention() <= 0) {
      return new AutoCompaction.Off();
    }
    return config.byRevision()
        ? new AutoCompaction.ByCount(config.retention())
        : new AutoCompaction.ByAge(config.retention());
  }

  /// Clamps a limit to the `int` range. Larger values are never reached.
  private static int toInt(long value) {
    return Math.clamp(value, Integer.MIN_VALUE, Integer.MAX_VALUE);
  }
}
