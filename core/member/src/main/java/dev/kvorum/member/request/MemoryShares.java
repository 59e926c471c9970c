package dev.kvorum.member.request;

import dev.kvorum.env.Clock;
import java.util.concurrent.atomic.AtomicLong;

/// Keeps one client from filling the [MemoryBudget], by the rule of [Holdings#isWithinShare]. Any thread.
///
/// What is taken while three quarters of the budget are free is not recorded, so ordinary load does not pay for it.
public final class MemoryShares {
  private static final int UNRECORDED_PARTS = 4;

  /// A connection that holds at most this part of the budget is *quiet*.
  private static final int QUIET_PARTS = 64;

  /// The first call of a connection may take this much, whatever the client's other connections hold.
  private static final long FIRST_CALL_BYTES = 16 * 1024;

  private final boolean isEnabled;
  private final MemoryBudget budget;
  private final Clock clock;
  private final Delays delays;
  private final Holdings holdings = new Holdings();

  MemoryShares(boolean isEnabled, MemoryBudget budget, Clock clock, Delays delays) {
    this.isEnabled = isEnabled;
    this.budget = budget;
    this.clock = clock;
    this.delays = delays;
  }

  public Share open(ClientId client) {
    return new Share(client);
  }

  private boolean isRecording() {
    return isEnabled && budget.usedBytes() > budget.limitBytes() / UNRECORDED_PARTS;
  }

  /// What one holder, such as a call, has taken in the name of a client. It does not take from the budget itself.
  public final class Share {
    private static final long CLOSED = -1;

    private final ClientId client;
    private final AtomicLong recordedBytes = new AtomicLong();

    // Owned by the holder's loop.
    private boolean isWaiting;
    private long waitingSinceNanos;

    private Share(ClientId client) {
      this.client = client;
    }

    /// @return false if the client holds its share already
    public boolean tryAdd(long bytes) {
      long own = recordedBytes.get();
      if (own == CLOSED || !isRecording()) {
        return true;
      }
      long ofConnection = holdings.ofConnection(client);
      long free = Math.max(0, budget.limitBytes() - budget.usedBytes());
      // Without this holder's own bytes, so that one request can be as large as the budget allows.
      if (ofConnection + bytes > FIRST_CALL_BYTES
          && !Holdings.isWithinShare(holdings.ofClient(client) - own, ofConnection - own, free)) {
        budget.countShortage();
        delays.refused(Resource.MEMORY);
        return false;
      }
      if (recordedBytes.getAndUpdate(before -> before == CLOSED ? CLOSED : before + bytes) != CLOSED) {
        holdings.add(client, bytes);
      }
      return true;
    }

    /// Whether the connection holds little, even with `bytes` more, while memory is short.
    public boolean isQuiet(long bytes) {
      return isRecording() && holdings.ofConnection(client) + bytes <= budget.limitBytes() / QUIET_PARTS;
    }

    public void remove(long bytes) {
      long before = recordedBytes.getAndUpdate(now -> now == CLOSED ? CLOSED : Math.max(0, now - bytes));
      holdings.add(client, -Math.clamp(before, 0, bytes));
    }

    public boolean isEnforced() {
      return isEnabled;
    }

    /// Counts a wait for memory, until [#endWait] or [#close].
    public void beginWait() {
      isWaiting = true;
      waitingSinceNanos = clock.nanos();
      delays.waiting(Resource.MEMORY);
    }

    /// @return the duration of the wait
    public long endWait() {
      if (!isWaiting) {
        return 0;
      }
      long nanos = clock.nanos() - waitingSinceNanos;
      isWaiting = false;
      delays.waited(Resource.MEMORY, nanos);
      return nanos;
    }

    public void refuseWaiting() {
      endWait();
      delays.refused(Resource.MEMORY);
    }

    /// Removes everything. Later additions are not recorded. On the holder's loop.
    public void close() {
      endWait();
      holdings.add(client, -Math.max(0, recordedBytes.getAndSet(CLOSED)));
    }
  }
}
