package dev.kvorum.member.host;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;

/// Why a running member cannot serve its clients.
public enum Outage {
  NO_LEADER("no_leader", "this member cannot reach a leader"),
  WAL_STALLED("wal_stalled", "the WAL of this member is stalled"),
  APPLY_STALLED("apply_stalled", "this member does not apply committed entries"),
  LAGGING("lagging", "this member is far behind the others"),
  DAMAGED("damaged", "the data of this member is damaged");

  private final String label;
  private final String text;

  Outage(String label, String text) {
    this.label = label;
    this.text = text;
  }

  /// The name in logs and metrics.
  public String label() {
    return label;
  }

  /// The code makes clients try another member. The text is never etcd's `no leader`, which ends a watch of jetcd or of
  /// Go's client for good.
  public EtcdException refusal() {
    return EtcdException.of(GrpcCode.UNAVAILABLE, "etcdserver: " + text);
  }

  /// A member forwards lease renewals without its WAL and however far behind it is.
  public boolean stopsRenewals() {
    return this != WAL_STALLED && this != LAGGING;
  }
}
