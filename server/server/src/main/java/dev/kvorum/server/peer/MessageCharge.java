package dev.kvorum.server.peer;

import dev.kvorum.member.request.MemoryBudget;

/// What one posted message holds of the peer port's budget. Any number of messages may be posted at once, so
/// their sum must be bounded. Not thread-safe.
final class MessageCharge {
  /// What needs no room: votes and heartbeats must get in however many other messages there are.
  private static final int COVERED_BYTES = 64 << 10;

  private final MemoryBudget memory;
  private long bookedBytes;

  MessageCharge(MemoryBudget memory) {
    this.memory = memory;
  }

  /// @param bytes of the message so far
  /// @return false when there is no room for them
  boolean growTo(long bytes) {
    long due = bytes - COVERED_BYTES - bookedBytes;
    if (due > 0) {
      if (!memory.tryTake(due)) {
        return false;
      }
      bookedBytes += due;
    }
    return true;
  }

  void release() {
    memory.give(bookedBytes);
    bookedBytes = 0;
  }
}
