package dev.kvorum.member.consensus;

import java.util.ArrayDeque;
import java.util.Deque;

/// Counts the ticks for which some work has made no progress. A pause of the whole process is therefore no stall.
final class StallTimer {
  private final int memoryTicksMax;
  /// Each is shorter and later than the one before it.
  private final Deque<Stall> recent = new ArrayDeque<>();
  private boolean hadWork;
  private long position;
  private int ticks;
  private long nowTick;

  private record Stall(int ticks, long forgottenTick) {}

  StallTimer(int memoryTicksMax) {
    this.memoryTicksMax = memoryTicksMax;
  }

  /// @param newPosition changes with each step of the work
  void tick(boolean hasWork, long newPosition) {
    ticks = hasWork && hadWork && newPosition == position ? ticks + 1 : 0;
    hadWork = hasWork;
    position = newPosition;
    nowTick++;
    if (!recent.isEmpty()) {
      recent.removeIf(stall -> stall.ticks() <= ticks || stall.forgottenTick() <= nowTick);
    }
    if (ticks > 0) {
      recent.add(new Stall(ticks, nowTick + Math.min(2 * ticks, memoryTicksMax)));
    }
  }

  /// Of the present stall.
  int ticks() {
    return ticks;
  }

  /// Of the longest recent stall, which counts for twice its length after its end. Equally slow members do not stall at
  /// the same moments, so the one that has just finished must not look fast.
  int recentTicks() {
    return recent.isEmpty() ? 0 : recent.getFirst().ticks();
  }
}
