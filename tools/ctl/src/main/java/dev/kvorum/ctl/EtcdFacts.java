package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.doctor.Certificate;
import dev.kvorum.api.doctor.DelayFacts;
import dev.kvorum.api.doctor.MemberFacts;
import dev.kvorum.api.doctor.MemberFacts.Backup;
import dev.kvorum.api.doctor.MemberFacts.History;
import dev.kvorum.api.doctor.MemberFacts.Syncs;
import dev.kvorum.api.doctor.NetworkFacts;
import dev.kvorum.api.doctor.QuotaFacts;
import dev.kvorum.api.doctor.RecoveryFacts;
import dev.kvorum.api.doctor.SecurityFacts;
import dev.kvorum.client.rpc.HttpPage;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// The facts in the `Status` and the metrics of a member that runs etcd or an older Kvorum.
final class EtcdFacts {
  private static final Pattern SERIES = Pattern.compile("(?m)^(\\w\\S*) (-?\\d+(?:\\.\\d+)?(?:e[-+]?\\d+)?)$");
  private static final String SYNCS = "etcd_disk_wal_fsync_duration_seconds";

  /// The metrics do not tell `--backup-interval`, which is at most an hour.
  private static final long BACKUP_INTERVAL_SECONDS = 3_600;

  private final Message status;
  private final HttpPage page;
  private final long settledIndex;
  private final long nowSeconds;
  private final Map<String, Double> series = new HashMap<>();

  EtcdFacts(Message status, HttpPage page, long settledIndex, long nowMillis) {
    this.status = status;
    this.page = page;
    this.settledIndex = settledIndex;
    this.nowSeconds = nowMillis / 1_000;
    SERIES.matcher(page.body()).results().forEach(line -> series.put(line.group(1), Double.valueOf(line.group(2))));
  }

  boolean hasMetrics() {
    return series.containsKey(SYNCS + "_count");
  }

  boolean isConnectedTo(long peerId) throws WireFormatException {
    long id = EndpointAnswers.memberId(status);
    return value("etcd_network_active_peers{Local=\"%x\",Remote=\"%x\"}".formatted(id, peerId)) > 0;
  }

  MemberFacts read() throws WireFormatException {
    long quotaBytes = status.number(Pb.StatusResponse.DB_SIZE_QUOTA) != 0
        ? status.number(Pb.StatusResponse.DB_SIZE_QUOTA) : value("etcd_server_quota_backend_bytes");
    boolean isEtcd = series.keySet().stream().noneMatch(name -> name.startsWith("kvorum_"));
    List<X509Certificate> chain = page.certificates();
    return new MemberFacts(
        new MemberFacts.Raft(status.number(Pb.StatusResponse.RAFT_TERM), status.number(Pb.StatusResponse.LEADER),
            status.number(Pb.StatusResponse.RAFT_INDEX), status.number(Pb.StatusResponse.RAFT_APPLIED_INDEX),
            settledIndex),
        new MemberFacts.Space(status.number(Pb.StatusResponse.DB_SIZE), status.number(Pb.StatusResponse.DB_SIZE_IN_USE),
            quotaBytes, isEtcd, MemberFacts.Growth.NONE),
        hasMetrics() ? history() : null,
        hasMetrics() ? syncs() : Syncs.NONE,
        hasMetrics() ? backup() : Backup.UNKNOWN,
        chain.isEmpty() ? List.of() : List.of(Certificate.ofChain(Certificate.SERVER, "", chain)),
        status.texts(Pb.StatusResponse.ERRORS).stream().anyMatch(error -> error.contains("is damaged")),
        new MemberFacts.Events(leaderChanges(), false),
        MemberFacts.Shortages.NONE,
        QuotaFacts.NONE, DelayFacts.NONE, NetworkFacts.NONE, false, 0, RecoveryFacts.NONE, SecurityFacts.NONE);
  }

  /// The metric counts since the member's start, so this is a mean for a member that has run for longer.
  private long leaderChanges() {
    long windowSeconds = MemberFacts.Events.LEADER_CHANGE_SECONDS;
    long changes = Math.max(0, value("etcd_server_leader_changes_seen_total") - 1);
    return uptimeSeconds() == 0 ? 0 : changes * windowSeconds / Math.max(windowSeconds, uptimeSeconds());
  }

  private History history() throws WireFormatException {
    return new History(
        status.header().number(Pb.ResponseHeader.REVISION),
        Math.max(0, value("etcd_debugging_mvcc_compact_revision")),
        value("etcd_debugging_mvcc_keys_total"),
        Math.min(uptimeSeconds(), nowSeconds - value("etcd_debugging_mvcc_db_compaction_last")),
        false);
  }

  private Syncs syncs() {
    long count = value(SYNCS + "_count");
    long meanNanos = (long) (series.getOrDefault(SYNCS + "_sum", 0.0) * 1e9) / Math.max(1, count);
    return new Syncs(
        count, syncsAbove(Syncs.SLOW_MILLIS), syncsAbove(Syncs.STALLED_MILLIS), meanNanos, uptimeSeconds());
  }

  private long syncsAbove(int millis) {
    String bucket = SYNCS + "_bucket{le=\"" + millis / 1e3 + "\"}";
    return series.containsKey(bucket) ? value(SYNCS + "_count") - value(bucket) : 0;
  }

  private Backup backup() {
    if (series.containsKey("kvorum_backup_lag_seconds")) {
      return new Backup(true, value("kvorum_backup_lag_seconds"), BACKUP_INTERVAL_SECONDS);
    }
    boolean hasSentSnapshot = value("etcd_disk_backend_snapshot_duration_seconds_count") > 0;
    return hasSentSnapshot ? Backup.UNKNOWN : new Backup(false, uptimeSeconds(), 0);
  }

  private long uptimeSeconds() {
    long startSeconds = value("process_start_time_seconds");
    return startSeconds == 0 ? 0 : Math.max(1, nowSeconds - startSeconds);
  }

  private long value(String name) {
    return series.getOrDefault(name, 0.0).longValue();
  }
}
