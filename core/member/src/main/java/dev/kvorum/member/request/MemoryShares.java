package dev.kvorum.member.request;

import java.util.concurrent.atomic.AtomicLong;

/// Tells which connections hold little of the [MemoryBudget]. Under pressure, their requests and responses still pass
/// at once. Any thread.
///
/// What is taken while three quarters of the budget are free is not recorded, so ordinary load does not pay for it.
public final class MemoryShares {
  /// A connection that holds at most this part of what is free is *quiet*. So large requests stop before small ones.
  private static final int FREE_PARTS = 4;
  private static final int UNRECORDED_PARTS = 4;

  private final MemoryBudget budget;
  private final Holdings holdings = new Holdings();

  MemoryShares(MemoryBudget budget) {
    this.budget = budget;
  }

  public Share open(ClientId client) {
    return new Share(client);
  }

  /// What one holder, such as a call, has taken in the name of a client. It does not take from the budget itself.
  public final class Share {
    private final ClientId client;
    private final AtomicLong recordedBytes = new AtomicLong();

    private Share(ClientId client) {
      this.client = client;
    }

    /// Whether the connection would be quiet with `bytes` more.
    boolean isQuietWith(long bytes) {
      return holdings.ofConnection(client) + bytes <= (budget.limitBytes() - budget.usedBytes()) / FREE_PARTS;
    }

    void add(long bytes) {
      if (budget.usedBytes() > budget.limitBytes() / UNRECORDED_PARTS) {
        holdings.add(client, bytes);
        recordedBytes.addAndGet(bytes);
      }
    }

    void remove(long bytes) {
      if (recordedBytes.get() > 0) {
        long before = recordedBytes.getAndUpdate(now -> Math.max(0, now - bytes));
        holdings.add(client, -Math.min(before, bytes));
      }
    }
  }
}
