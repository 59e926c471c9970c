package dev.kvorum.sim.cluster;

import java.util.Objects;

/// A fault that can hit all members at once, as when they share their storage or their host.
public enum CommonFault {
  /// Each sync takes about the given time.
  SLOW_SYNCS,
  HUNG_WAL,
  HUNG_DATABASE,
  STALLED_APPLY,
  PAUSE;

  /// All but [#SLOW_SYNCS] end by themselves, after `nanos` or up to half as much again.
  public void hit(Node node, long nanos) {
    switch (this) {
      case SLOW_SYNCS -> node.slowSyncs(nanos);
      case HUNG_WAL -> node.hangLog(nanos);
      case HUNG_DATABASE -> node.hangDatabase(nanos);
      case STALLED_APPLY -> Objects.requireNonNull(node.host()).starve("apply", nanos);
      case PAUSE -> Objects.requireNonNull(node.host()).pause(nanos);
    }
  }
}
