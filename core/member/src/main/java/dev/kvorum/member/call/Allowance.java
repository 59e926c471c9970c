package dev.kvorum.server.http2;

import dev.kvorum.member.call.MemoryBudget;

/// Accounts for the buffers in which the streams of one connection keep data that they have not read yet.
///
/// The first window of a stream is free of charge, so that watch and keep-alive streams survive a full budget.
final class ReceiveBudget {
  private final MemoryBudget memory;
  private final long freeBytes;
  private long heldBytes;

  ReceiveBudget(MemoryBudget memory, long freeBytes) {
    this.memory = memory;
    this.freeBytes = freeBytes;
  }

  /// @return false if the memory budget has no room
  boolean tryTake(long bytes) {
    long due = charge(heldBytes + bytes) - charge(heldBytes);
    if (due > 0 && !memory.tryTake(due)) {
      return false;
    }
    heldBytes += bytes;
    return true;
  }

  void give(long bytes) {
    memory.give(charge(heldBytes) - charge(heldBytes - bytes));
    heldBytes -= bytes;
  }

  long unchargedBytes() {
    return Math.min(heldBytes, freeBytes);
  }

  private long charge(long bytes) {
    return Math.max(0, bytes - freeBytes);
  }
}
