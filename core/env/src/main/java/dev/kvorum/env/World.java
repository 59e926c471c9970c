package dev.kvorum.env;

import java.util.random.RandomGenerator;

/// A member's only access to the operating system. `random` is not thread-safe, so each loop that needs randomness
/// splits off its own generator at construction.
///
/// @param failpoints set by tests; [Failpoints#NONE] otherwise
public record World(Clock clock, Disk disk, Loops loops, RandomGenerator random, Failpoints failpoints) {
  /// A failpoint can make any task wait, so no loop is borrowed where failpoints can be set.
  public World {
    loops = failpoints == Failpoints.NONE ? loops : loops.withoutBorrowing();
  }

  /// A world in which nothing fails on purpose.
  public World(Clock clock, Disk disk, Loops loops, RandomGenerator random) {
    this(clock, disk, loops, random, Failpoints.NONE);
  }
}
