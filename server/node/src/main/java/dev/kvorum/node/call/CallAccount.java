package dev.kvorum.node.call;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryShares;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// One call's share of the memory budget, from the moment its headers are read until its last byte has left.
///
/// A request is charged while it arrives, at three times its size: as it was read, as the log entry that it becomes,
/// and as the record that waits for the disk. The fixed charge of every call covers a small request.
///
/// Only [#charge] and [#chargeAnswer] may be called outside the call's loop.
public final class CallAccount implements MemoryBudget.Account {
  /// The fixed charge: stream, headers, a small request and a small response.
  public static final long CALL_BYTES = 4 * 1024;

  private static final long SMALL_MESSAGE_BYTES = 1024;
  private static final long LARGE_MESSAGE_BYTES = 16 * 1024;
  private static final int REQUEST_COPIES = 3;
  private static final long CLOSED = -1;

  private final MemoryBudget budget;
  /// The bytes taken from the budget, or [#CLOSED].
  private final AtomicLong held = new AtomicLong();
  /// Null until the call's client is known.
  private volatile MemoryShares.@Nullable Share share;

  private volatile boolean isOverShare;

  private long chargedForRequest;
  private long waitedNanos;
  private boolean exhausted;
  private @Nullable Runnable onExhausted;

  /// @param headerBytes the total length of the names and values of the request headers
  public CallAccount(MemoryBudget budget, long headerBytes) {
    this.budget = budget;
    exhausted = !charge(CALL_BYTES + headerBytes);
  }

  /// From now on, the call is also limited by its client's share of the budget.
  public void limitBy(MemoryShares.Share ofClient) {
    share = ofClient;
    exhausted = exhausted || !addToShare(held.get());
  }

  /// Whether a charge has failed because the client had its share, although the budget had room.
  boolean isOverShare() {
    return isOverShare;
  }

  private boolean addToShare(long bytes) {
    MemoryShares.Share own = share;
    if (own == null || own.tryAdd(bytes)) {
      return true;
    }
    isOverShare = true;
    return false;
  }

  /// Whether the transport may hold a large request back, for fair admission.
  public boolean mayWait() {
    MemoryShares.Share own = share;
    return own != null && own.isEnforced();
  }

  public void beginWait() {
    Objects.requireNonNull(share).beginWait();
  }

  /// Ends the wait with a refusal.
  public void refuseWaiting() {
    Objects.requireNonNull(share).refuseWaiting();
    isOverShare = true;
    exhaust();
  }

  public void endWait() {
    waitedNanos = Objects.requireNonNull(share).endWait();
  }

  /// For how long the request was held back.
  long waitedNanos() {
    return waitedNanos;
  }

  /// Sets the action for when the budget has no room for a request. It runs at once if there was no room for the call.
  public void onExhausted(Runnable reject) {
    onExhausted = reject;
    if (exhausted) {
      reject.run();
    }
  }

  /// The next request starts to arrive, so the previous one has been handled.
  public void nextRequest() {
    refundRequest();
  }

  private void refundRequest() {
    if (chargedForRequest > 0) {
      refund(chargedForRequest);
      chargedForRequest = 0;
    }
  }

  /// The size of the current request, or 0 if the fixed charge covers it.
  public long requestBytes() {
    return chargedForRequest / REQUEST_COPIES;
  }

  /// The current request has grown to `bytes`, on the wire or decompressed.
  ///
  /// @return false if the budget is exhausted; the transport then discards the request
  public boolean requestGrewTo(long bytes) {
    long due = REQUEST_COPIES * bytes - chargedForRequest;
    if (exhausted || bytes <= SMALL_MESSAGE_BYTES || due <= 0) {
      return !exhausted;
    }
    if (bytes > LARGE_MESSAGE_BYTES ? budget.tryTakeForLargeRequest(due) && keep(due) : charge(due)) {
      chargedForRequest += due;
      return true;
    }
    exhaust();
    return false;
  }

  private void exhaust() {
    exhausted = true;
    refundRequest(); // the call closes only after this read, and the other calls of the read need the room now
    if (onExhausted != null) {
      onExhausted.run();
    }
  }

  /// @return false when there is no room
  boolean charge(long bytes) {
    return budget.tryTake(bytes) && keep(bytes);
  }

  @Override
  public boolean chargeAnswer(long bytes) {
    if (bytes <= SMALL_MESSAGE_BYTES) {
      return true;
    }
    // The requests of other clients can fill more of the budget than responses may use.
    MemoryShares.Share own = share;
    boolean isQuiet = own != null && own.isQuiet(bytes);
    return (isQuiet ? budget.tryTakeForLargeRequest(bytes) : budget.tryTakeForAnswer(bytes)) && keep(bytes);
  }

  /// Returns everything to the budget. Later charges fail.
  public void close() {
    long all = held.getAndSet(CLOSED);
    if (all != CLOSED) {
      budget.give(all);
    }
    MemoryShares.Share own = share;
    if (own != null) {
      own.close();
    }
  }

  private boolean keep(long bytes) {
    if (addToShare(bytes) && add(bytes)) {
      return true;
    }
    budget.give(bytes);
    return false;
  }

  private void refund(long bytes) {
    if (add(-bytes)) {
      budget.give(bytes);
    }
    MemoryShares.Share own = share;
    if (own != null) {
      own.remove(bytes);
    }
  }

  /// @return false if the account is closed
  private boolean add(long bytes) {
    for (long now = held.get(); now != CLOSED; now = held.get()) {
      if (held.compareAndSet(now, now + bytes)) {
        return true;
      }
    }
    return false;
  }
}
