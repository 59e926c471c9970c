package dev.kvorum.bench.load;

/// Writes that leave in an open loop on their own thread, and are timed from the moment at which they were due.
public interface TimedWrites {
  /// Writes due from now on are counted anew.
  Tally count();

  /// Why there are no more writes; empty while there are.
  String failure();
}
