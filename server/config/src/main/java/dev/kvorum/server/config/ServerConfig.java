package dev.kvorum.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Everything an operator decided, checked once and passed down. Durations are nanoseconds, sizes bytes, unless a name
/// ends in another unit. Defaults that depend on other settings are filled in.
///
/// @param walDir where the write-ahead log lives; `<data-dir>/member/wal` unless it has a directory of its own
/// @param walDirGiven what `--wal-dir` said, empty when nothing
/// @param maxLearners learners a cluster may have
/// @param unsafeNoSync never wait for the disk
/// @param pendingFlags flags that were given and have no effect here
public record ServerConfig(
    String name,
    Path dataDir,
    Path walDir,
    String walDirGiven,
    Listeners listeners,
    Bootstrap bootstrap,
    Raft raft,
    Backend backend,
    Limits limits,
    Compaction compaction,
    Security security,
    Auth auth,
    Logging logging,
    Audit audit,
    Monitoring monitoring,
    Tracing tracing,
    Checks checks,
    Discovery discovery,
    FeatureGates gates,
    int maxLearners,
    boolean unsafeNoSync,
    Healing healing,
    Backup backup,
    List<String> pendingFlags) {

  public ServerConfig withListeners(Listeners changed) {
    return new ServerConfig(
        name, dataDir, walDir, walDirGiven, changed, bootstrap, raft, backend, limits, compaction, security, auth,
        logging, audit, monitoring, tracing, checks, discovery, gates, maxLearners, unsafeNoSync, healing,
        backup, pendingFlags);
  }

  /// Sockets: where we listen, and what we tell others.
  ///
  /// @param clientHttp when not empty, HTTP is served only there and gRPC only on `client`
  public record Listeners(
      List<GoUrl> peer,
      List<GoUrl> client,
      List<GoUrl> clientHttp,
      List<GoUrl> metrics,
      List<GoUrl> advertisePeer,
      List<GoUrl> advertiseClient,
      boolean reusePort,
      boolean reuseAddress,
      boolean grpcGateway) {}

  /// The settings for founding or joining a cluster.
  ///
  /// @param cluster member name to its peer URLs, in order of names
  /// @param clusterText the same as one text, as given
  /// @param existing true when this member joins a cluster
  public record Bootstrap(
      Map<String, List<GoUrl>> cluster,
      String clusterText,
      boolean existing,
      String token,
      boolean forceNewCluster,
      boolean strictReconfigCheck) {
    /// `new` or `existing`.
    public String state() {
      return existing ? "existing" : "new";
    }
  }

  /// @param heartbeatMillis one tick
  /// @param electionMillis 5 ticks at least
  /// @param tickAdvance start with the election clock nearly run down
  public record Raft(
      long heartbeatMillis,
      long electionMillis,
      boolean tickAdvance,
      boolean preVote,
      long leaderPriority,
      long snapshotCount,
      long snapshotCatchupEntries,
      long maxSnapshots,
      long maxWals,
      long readTimeoutNanos,
      long writeTimeoutNanos) {
    public int electionTicks() {
      return (int) (electionMillis / heartbeatMillis);
    }
  }

  /// @param quotaBytes positive, or negative for no limit
  /// @param quotaIsDefault true when the quota was not set
  /// @param quotaFile empty for no quotas by prefix
  /// @param freelistType `map` or `array`
  /// @param batchIntervalGiven true when an operator chose the interval
  public record Backend(
      long quotaBytes,
      boolean quotaIsDefault,
      String quotaFile,
      String freelistType,
      long batchIntervalNanos,
      boolean batchIntervalGiven,
      long batchLimit,
      boolean lockMemory,
      long defragThresholdMegabytes) {}

  /// What one client or request may take.
  ///
  /// @param maxConcurrentStreams up to 2³²−1
  /// @param sendClientsAway `none`, `known` or `all`
  public record Limits(
      long maxTxnOps,
      long maxRequestBytes,
      long maxConcurrentStreams,
      long keepaliveMinTimeNanos,
      long keepaliveIntervalNanos,
      long keepaliveTimeoutNanos,
      long watchProgressNotifyNanos,
      long warningApplyNanos,
      long warningUnaryRequestNanos,
      boolean fairAdmission,
      String sendClientsAway) {}

  /// @param byRevision true when `retention` counts revisions, false when it is nanoseconds
  /// @param retention 0 turns automatic compaction off
  public record Compaction(boolean byRevision, long retention, boolean atQuota, long batchLimit, long sleepNanos) {
    /// `periodic` or `revision`.
    public String mode() {
      return byRevision ? "revision" : "periodic";
    }
  }

  /// Files and switches of one kind of listener. Empty texts mean not given; what a file is called is read by [GoPath].
  public record Tls(
      String certFile,
      String keyFile,
      String clientCertFile,
      String clientKeyFile,
      String trustedCaFile,
      String crlFile,
      boolean clientCertAuth,
      boolean auto,
      List<String> allowedNames,
      List<String> allowedHostnames) {
    /// True when a certificate or a key is named.
    public boolean isGiven() {
      return !certFile.isEmpty() || !keyFile.isEmpty();
    }
  }

  /// @param cors origins, or the single `*`
  /// @param hostWhitelist names, `*` among them for all
  /// @param tlsMax empty for the newest
  public record Security(
      Tls client,
      Tls peer,
      boolean peerSkipClientSanVerification,
      List<String> cipherSuites,
      String tlsMin,
      String tlsMax,
      long selfSignedYears,
      List<String> cors,
      List<String> hostWhitelist) {}

  /// @param token kind and options, such as `simple`; empty for no tokens
  /// @param identityFile empty for no outside identities
  public record Auth(String token, long bcryptCost, long tokenTtlSeconds, String identityFile) {}

  /// @param outputs files among them, for [GoPath]
  /// @param level `debug`, `info`, `warn`, `error`, `panic` or `fatal`
  /// @param console true for lines made for people instead of JSON
  public record Logging(
      List<String> outputs, String level, boolean console, boolean rotate, LogRotation rotation) {}

  /// @param maxMegabytes size at which a file is closed; 0 means 100
  /// @param maxAgeDays and `maxBackups`: 0 keeps all
  public record LogRotation(
      int maxMegabytes, int maxAgeDays, int maxBackups, boolean localTime, boolean compress) {
    /// The default: a file is rotated at 100 MB, and all files are kept.
    public static final LogRotation NONE = new LogRotation(100, 0, 0, false, false);
  }

  /// @param path for [GoPath]; empty for no audit log
  public record Audit(String path, LogRotation rotation) {
    public static final Audit NONE = new Audit("", LogRotation.NONE);
  }

  /// @param extensive add the latency histograms of each RPC
  /// @param console `--enable-ui`
  public record Monitoring(boolean pprof, boolean extensive, boolean console) {}

  /// @param samplesPerMillion 0 traces only what the caller traces
  public record Tracing(
      boolean enabled, String address, String serviceName, String instanceId, long samplesPerMillion) {}

  /// Periods between comparisons of the members' data; 0 is off.
  public record Checks(long corruptNanos, long compactHashNanos, long downgradeNanos) {}

  /// How damage is found, and what the member may do without an operator. A rate or an interval of 0 is off.
  ///
  /// @param autoJoin `--initial-cluster-state=auto`, which `selfHeal` includes
  /// @param readReplica includes `selfHeal`
  public record Healing(
      boolean autoJoin,
      boolean selfHeal,
      boolean readReplica,
      long setAsideMax,
      long backoffNanos,
      long defragmentPercent,
      long defragmentBytesMin,
      boolean checksums,
      long scrubBytesPerSecond,
      long compareNanos,
      boolean allowsCommands) {}

  /// The continuous backup, which is off if `url` is empty.
  public record Backup(
      String url, String keyFile, long intervalNanos, long snapshotNanos, long retentionNanos, long retentionCount,
      long bufferBytes, boolean autoRestore) {}

  /// The discovery service, and DNS.
  public record Discovery(
      String token,
      List<String> endpoints,
      long dialTimeoutNanos,
      long requestTimeoutNanos,
      long keepaliveTimeNanos,
      long keepaliveTimeoutNanos,
      boolean insecureTransport,
      boolean insecureSkipTlsVerify,
      String certFile,
      String keyFile,
      String caFile,
      String user,
      String password,
      String srv,
      String srvName) {}
}
