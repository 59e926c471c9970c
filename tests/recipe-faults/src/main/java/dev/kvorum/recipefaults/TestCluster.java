package dev.kvorum.recipefaults;

import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.Calls;
import java.time.Duration;
import java.util.Random;

/// Three members without keys, and their clock. One thread calls the methods.
public interface TestCluster {
  int SIZE = 3;

  /// A fault of one member. A member has at most one at a time.
  enum Fault {
    KILL,
    PAUSE,
    /// Separates the member from the other members. Clients still reach it.
    PARTITION
  }

  /// Runs the tasks of [Scheduler#afterNonBlocking] on platform threads.
  Scheduler clock();

  boolean hasManualClock();

  /// Returns when that much time has passed.
  void advance(Duration time);

  /// A new connection to all members.
  Calls connect(Random random);

  boolean isLeader(int member);

  /// @return ends the fault
  Runnable inject(Fault fault, int member);
}
