package dev.kvorum.env;

import java.util.random.RandomGenerator;

/// The world as it is: system time, the machine's disk, one thread a loop, entropy from the system.
public final class RealWorld {
  public static final Clock CLOCK = new SystemClock();

  private RealWorld() {}

  /// @param workerCount threads of [Loops#workers]
  public static World create(int workerCount) {
    return create(Disks.ofThisMachine(), new ThreadLoops(workerCount), Failpoints.NONE);
  }

  /// For one of several members that share their workers.
  ///
  /// @param failpoints set by tests
  public static World create(Disk disk, Loops loops, Failpoints failpoints) {
    return new World(CLOCK, disk, loops, RandomGenerator.getDefault(), failpoints);
  }

  private static final class SystemClock implements Clock {
    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public long wallMillis() {
      return System.currentTimeMillis();
    }
  }
}
