package dev.kvorum.member.request;

import java.util.function.LongPredicate;

/// Counts the bytes that one owner holds. The first of them are free, so that the owner can work with a full
/// [MemoryBudget]. The rest is charged to the budget. Not thread-safe.
public final class Allowance {
  private final MemoryBudget memory;
  private final LongPredicate tryCharge;
  private final long freeBytes;
  private long heldBytes;

  /// @param tryCharge one of the `tryTake` methods of `memory`
  public Allowance(MemoryBudget memory, LongPredicate tryCharge, long freeBytes) {
    this.memory = memory;
    this.tryCharge = tryCharge;
    this.freeBytes = freeBytes;
  }

  /// @return false if the memory budget has no room
  public boolean tryTake(long bytes) {
    long due = charge(heldBytes + bytes) - charge(heldBytes);
    if (due > 0 && !tryCharge.test(due)) {
      return false;
    }
    heldBytes += bytes;
    return true;
  }

  public void give(long bytes) {
    memory.give(charge(heldBytes) - charge(heldBytes - bytes));
    heldBytes -= bytes;
  }

  public long unchargedBytes() {
    return Math.min(heldBytes, freeBytes);
  }

  private long charge(long bytes) {
    return Math.max(0, bytes - freeBytes);
  }
}
