package dev.kvorum.member.request;

import dev.kvorum.env.Clock;
import java.util.concurrent.atomic.AtomicLong;

/// Keeps one client from filling the [MemoryBudget], by the rule of [Holdings#isWithinShare]. Any thread.
///
/// What is taken while three quarters of the budget are free is not recorded, so ordinary load does not pay for it.
public final class MemoryShares {
  private static final int UNRECORDED_PARTS = 4;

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
    private final ClientId client;
    private final AtomicLong recordedBytes = new AtomicLong();
    private volatile boolean isExceeded;

    /// The requests that still wait may fill the share. They must not keep this one from finishing.
    private volatile boolean hasWaited;

    // Owned by the holder's loop.
    private boolean isWaiting;
    private long waitingSinceNanos;

    private Share(ClientId client) {
      this.client = client;
    }

    /// @return false if the client holds its share already
    public boolean tryAdd(long bytes) {
      long own = recordedBytes.get();
      if (!isRecording()) {
        return true;
      }
      long ofConnection = holdings.ofConnection(client);
      long free = Math.max(0, budget.limitBytes() - budget.usedBytes());
      // Without this holder's own bytes, so that one request can be as large as the budget allows.
      if (!hasWaited
          && ofConnection + bytes > FIRST_CALL_BYTES
          && !Holdings.isWithinShare(holdings.ofClient(client) - own, ofConnection - own, free)) {
        budget.countShortage();
        delays.refused(Resource.MEMORY);
        isExceeded = true;
        return false;
      }
      add(bytes);
      return true;
    }

    void add(long bytes) {
      if (isRecording()) {
        holdings.add(client, bytes);
        recordedBytes.addAndGet(bytes);
      }
    }

    /// Whether the connection is known to hold at most `bytesMax`.
    boolean isQuiet(long bytesMax) {
      return isEnabled && holdings.ofConnection(client) <= bytesMax;
    }

    /// Whether the holder was refused something because its client had its share.
    public boolean isExceeded() {
      return isExceeded;
    }

    public void remove(long bytes) {
      if (recordedBytes.get() > 0) {
        long before = recordedBytes.getAndUpdate(now -> Math.max(0, now - bytes));
        holdings.add(client, -Math.min(before, bytes));
      }
    }

    public boolean isEnforced() {
      return isEnabled;
    }

    /// Counts a wait for memory, until [#endWait].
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
      hasWaited = true;
      delays.waited(Resource.MEMORY, nanos);
      return nanos;
    }

    public void refuseWaiting() {
      endWait();
      delays.refused(Resource.MEMORY);
      isExceeded = true;
    }
  }
}
