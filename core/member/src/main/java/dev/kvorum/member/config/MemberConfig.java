package dev.kvorum.member.config;

import dev.kvorum.state.schema.Version;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;

/// A member's configuration. The code that builds it must validate it, as `server` does for flags.
///
/// ```java
/// MemberConfig.of("m0", directory)
///     .withRaft(raft -> raft.withElectionTicks(20))
///     .withBackend(backend -> backend.withQuotaBytes(8L << 30));
/// ```
///
/// @param name shown to other members and to operators
/// @param dataDir holds all of the member's files, except the WAL if `walDir` is elsewhere
/// @param serverVersion the version that the member reports
public record MemberConfig(
    String name,
    Path dataDir,
    Path walDir,
    AdvertisedUrls advertised,
    ClusterOptions cluster,
    RaftOptions raft,
    LogOptions log,
    BackendOptions backend,
    CompactionOptions compaction,
    LeaseOptions leases,
    CorruptionOptions corruption,
    RequestOptions requests,
    BatchSizes batches,
    HealingOptions healing,
    String serverVersion) {
  /// The version of etcd whose behaviour this is.
  public static final String ETCD_VERSION = Version.SERVER.toString();

  private static final long REQUEST_NANOS = 5_000_000_000L;

  /// A member that founds a cluster of its own, with etcd's defaults.
  public static MemberConfig of(String name, Path dataDir) {
    return new MemberConfig(
        name,
        dataDir,
        dataDir.resolve("member").resolve("wal"),
        AdvertisedUrls.DEFAULT,
        ClusterOptions.founding(Collections.singletonMap(name, AdvertisedUrls.DEFAULT.peer())),
        RaftOptions.DEFAULT,
        LogOptions.DEFAULT,
        BackendOptions.DEFAULT,
        CompactionOptions.DEFAULT,
        LeaseOptions.DEFAULT,
        CorruptionOptions.DEFAULT,
        RequestOptions.DEFAULT,
        BatchSizes.DEFAULT,
        HealingOptions.DEFAULT,
        ETCD_VERSION);
  }

  // ---- Derived values ----

  public Path memberDir() {
    return dataDir.resolve("member");
  }

  public Path snapDir() {
    return memberDir().resolve("snap");
  }

  public Path dbFile() {
    return snapDir().resolve("db");
  }

  /// Not in [#snapDir], where etcd warns of every file that it does not know.
  public Path indexFile() {
    return memberDir().resolve("key-index");
  }

  /// Holds the mark that tells the data directory from a copy.
  public Path createdAtDir() {
    return memberDir().resolve("created-at");
  }

  /// Holds the pledge and the lineage of `etcdctl cluster`.
  public Path successionFile() {
    return memberDir().resolve("succession");
  }

  /// Holds the last known IDs and settings of the other members.
  public Path knownMembersFile() {
    return memberDir().resolve("known-members");
  }

  /// Holds the times at which the revisions were written.
  public Path revisionTimesFile() {
    return memberDir().resolve("revision-times");
  }

  public Path checksumFile() {
    return memberDir().resolve("db-checksums");
  }

  /// How long a request may wait: 5 s and two election timeouts.
  public long requestTimeoutNanos() {
    return REQUEST_NANOS + 2 * raft.electionNanos();
  }

  /// The longest time that a leader takes to hand over before a stop. It needs about six round trips.
  public long handOverNanosMax() {
    return Math.min(4 * raft.electionNanos(), requestTimeoutNanos());
  }

  // ---- Changes ----

  public MemberConfig withWalDir(Path value) {
    return new MemberConfig(
        name, dataDir, value, advertised, cluster, raft, log, backend, compaction, leases, corruption,
        requests, batches, healing, serverVersion);
  }

  public MemberConfig withAdvertised(List<String> peerUrls, List<String> clientUrls) {
    return new MemberConfig(
        name, dataDir, walDir, new AdvertisedUrls(peerUrls, clientUrls), cluster, raft, log, backend, compaction,
        leases, corruption, requests, batches, healing, serverVersion);
  }

  public MemberConfig withCluster(UnaryOperator<ClusterOptions> change) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, change.apply(cluster), raft, log, backend, compaction, leases, corruption,
        requests, batches, healing, serverVersion);
  }

  public MemberConfig withRaft(UnaryOperator<RaftOptions> change) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, cluster, change.apply(raft), log, backend, compaction, leases, corruption,
        requests, batches, healing, serverVersion);
  }

  public MemberConfig withLog(UnaryOperator<LogOptions> change) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, cluster, raft, change.apply(log), backend, compaction, leases, corruption,
        requests, batches, healing, serverVersion);
  }

  public MemberConfig withBackend(UnaryOperator<BackendOptions> change) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, cluster, raft, log, change.apply(backend), compaction, leases, corruption,
        requests, batches, healing, serverVersion);
  }

  public MemberConfig withCompaction(UnaryOperator<CompactionOptions> change) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, cluster, raft, log, backend, change.apply(compaction), leases, corruption,
        requests, batches, healing, serverVersion);
  }

  public MemberConfig withLeases(UnaryOperator<LeaseOptions> change) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, cluster, raft, log, backend, compaction, change.apply(leases), corruption,
        requests, batches, healing, serverVersion);
  }

  public MemberConfig withCorruption(UnaryOperator<CorruptionOptions> change) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, cluster, raft, log, backend, compaction, leases,
        change.apply(corruption), requests, batches, healing, serverVersion);
  }

  public MemberConfig withRequests(UnaryOperator<RequestOptions> change) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, cluster, raft, log, backend, compaction, leases, corruption,
        change.apply(requests), batches, healing, serverVersion);
  }

  public MemberConfig withHealing(UnaryOperator<HealingOptions> change) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, cluster, raft, log, backend, compaction, leases, corruption,
        requests, batches, change.apply(healing), serverVersion);
  }

  /// A permanent learner that serves the whole client API. It joins and heals by itself, and founds no cluster.
  public MemberConfig asReadReplica() {
    return withCluster(options -> options.withReadReplica(true)).withHealing(HealingOptions::withSelfHeal);
  }

  public MemberConfig withBatches(BatchSizes value) {
    return new MemberConfig(
        name, dataDir, walDir, advertised, cluster, raft, log, backend, compaction, leases, corruption,
        requests, value, healing, serverVersion);
  }
}
