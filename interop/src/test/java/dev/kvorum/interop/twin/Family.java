package dev.kvorum.interop.twin;

/// The sorts of scenario. Some harms need two or three dimensions together, which independent draws would rarely
/// combine. A family narrows those dimensions, and leaves the others to chance.
enum Family {
  /// Any fault of any target.
  FAULT,
  /// A stop of the leader.
  PLANNED_STOP,
  /// A long cut of the member behind a balancer, under a late load.
  FAILOVER,
  BURSTS,
  LARGE_ANSWERS,
  WATCHES,
  IMPATIENT,
  SLOW_READERS,
  SLOW_WATCHERS,
  SLOW_UPLOADERS,
  /// A burst of large writes on disks whose sync takes 100 ms or more.
  WRITES_ON_SLOW_DISKS,
  /// A burst of large writes on one connection, through a proxy that has one buffer for that connection.
  PROXIED_WRITES,
  /// Large answers through `grpc-proxy`.
  PROXIED_ANSWERS,
  /// Many idle watches from a revision through `grpc-proxy`.
  PROXIED_WATCHES;

  boolean hasPressure() {
    return this != FAULT && this != PLANNED_STOP && this != FAILOVER;
  }
}
