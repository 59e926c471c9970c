package dev.kvorum.sim.backup;

/// How the store fails for one machine.
public enum StoreFault {
  NONE,
  /// Each call takes up to two seconds.
  SLOW,
  /// No call returns until the fault ends.
  HANG,
  /// Each call fails.
  OUTAGE,
  /// A quarter of the requests and of the responses are lost.
  LOSS,
  /// Each put fails.
  FULL,
  /// Each snapshot is stored without its last byte, and the put succeeds.
  DAMAGE,
  /// Each put fails after it has stored the object.
  LOST_RESPONSE,
  /// Each put fails, and stores the object some seconds later.
  LATE_PUT
}
