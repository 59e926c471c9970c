package dev.kvorum.member.request;

import dev.kvorum.env.Invariant;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The cancellation and the memory charge of one call. Any thread.
///
/// A lifetime *ends* with its call: at the response, at the client's deadline, or when the client cancels or
/// disconnects. Its requests then leave their queues. The charge lasts until the last *holder* has released it. The
/// call is the first holder, and each [Wait] is another.
public final class Lifetime {
  /// For the member's own requests, which are not charged.
  public static final Lifetime ENDLESS = new Lifetime(null, 1);

  private final @Nullable MemoryBudget budget;
  private final int answerCopies;
  private final AtomicBoolean hasEnded = new AtomicBoolean();
  private final Queue<Runnable> endListeners = new ConcurrentLinkedQueue<>();
  private final AtomicInteger holders = new AtomicInteger(1);
  private final AtomicLong chargedBytes = new AtomicLong();
  private final AtomicReference<@Nullable Answer> answer = new AtomicReference<>();
  private volatile MemoryShares.@Nullable Share share;

  /// The part of the charge that is for the response.
  private record Answer(long bytes, Runnable whenRefunded) {}

  /// @param budget null if nothing is to be charged
  /// @param answerCopies how many times its size a response takes in the transport
  public Lifetime(@Nullable MemoryBudget budget, int answerCopies) {
    this.budget = budget;
    this.answerCopies = answerCopies;
  }

  /// @return false if it has ended before
  public boolean end() {
    Invariant.check(this != ENDLESS, "the member's own requests do not end");
    boolean isFirst = hasEnded.compareAndSet(false, true);
    for (Runnable listener = endListeners.poll(); listener != null; listener = endListeners.poll()) {
      listener.run();
    }
    return isFirst;
  }

  public boolean hasEnded() {
    return hasEnded.get();
  }

  /// Runs `listener` once: on the thread that ends the lifetime, or at once if it has ended. It must not block.
  public void whenEnded(Runnable listener) {
    if (this != ENDLESS) {
      endListeners.add(listener);
      if (hasEnded()) {
        end();
      }
    }
  }

  void removeListener(Runnable listener) {
    endListeners.remove(listener);
  }

  // ---- The charge ----

  public void hold() {
    holders.incrementAndGet();
  }

  public void release() {
    int left = holders.decrementAndGet();
    Invariant.check(left >= 0, "a charge is released more often than it was held");
    if (left == 0) {
      refundAnswer();
      give(chargedBytes.getAndSet(0));
    }
  }

  /// From now on, the charge also counts for a client.
  public void countFor(MemoryShares.Share ofClient) {
    share = ofClient;
    ofClient.add(chargedBytes.get());
  }

  /// Whether `bytes` more may be charged without a wait. That is so up to half of the budget, or up to three quarters
  /// for a quiet connection. With what the gates give out, that leaves room for small requests.
  public boolean hasRoomFor(long bytes) {
    return hasRoom(bytes, 6);
  }

  /// The same for a small request, up to seven eighths.
  public boolean hasRoomForSmall(long bytes) {
    return hasRoom(bytes, 7);
  }

  private boolean hasRoom(long bytes, int quietEighths) {
    if (budget == null) {
      return true;
    }
    long used = budget.usedBytes() + bytes;
    long limit = budget.limitBytes();
    MemoryShares.Share own = share;
    return used <= limit / 2 || used <= limit / 8 * quietEighths && own != null && own.isQuietWith(bytes);
  }

  /// Charges bytes that have found room. For a holder.
  public void charge(long bytes) {
    Objects.requireNonNull(budget).force(bytes);
    record(bytes);
    chargedBytes.addAndGet(bytes);
  }

  private void record(long bytes) {
    MemoryShares.Share own = share;
    if (own != null) {
      own.add(bytes);
    }
  }

  /// Charges bytes that cannot wait.
  ///
  /// @param isLarge whether it must leave room for small requests
  /// @return false if the budget has no room, or if the charge has been released
  public boolean tryCharge(long bytes, boolean isLarge) {
    if (budget == null) {
      return true;
    }
    try {
      if (holders.getAndIncrement() == 0 || !(isLarge ? budget.tryTakeForLargeRequest(bytes) : budget.tryTake(bytes))) {
        return false;
      }
      record(bytes);
      chargedBytes.addAndGet(bytes);
      return true;
    } finally {
      release();
    }
  }

  /// For a holder.
  public void refund(long bytes) {
    chargedBytes.addAndGet(-bytes);
    give(bytes);
  }

  /// Replaces the charge for the response, without a check.
  ///
  /// @param whenRefunded runs on any thread
  public void chargeAnswer(long bytes, Runnable whenRefunded) {
    hold();
    Objects.requireNonNull(budget).force(bytes);
    record(bytes);
    refund(answer.getAndSet(new Answer(bytes, whenRefunded)));
    release();
  }

  public void refundAnswer() {
    if (answer.get() != null) { // most calls have none, and the swap costs more
      refund(answer.getAndSet(null));
    }
  }

  /// Takes the charge for the response out of this lifetime.
  ///
  /// @return refunds it; run it once
  public Runnable detachAnswer() {
    Answer detached = answer.getAndSet(null);
    return () -> refund(detached);
  }

  private void refund(@Nullable Answer old) {
    if (old != null) {
      give(old.bytes());
      old.whenRefunded().run();
    }
  }

  private void give(long bytes) {
    MemoryShares.Share own = share;
    if (own != null) {
      own.remove(bytes);
    }
    if (budget != null) {
      budget.give(bytes);
    }
  }

  public long answerBytes() {
    Answer now = answer.get();
    return now == null ? 0 : now.bytes();
  }

  /// Without the response.
  public long chargedBytes() {
    return chargedBytes.get();
  }

  /// What a response of that size is to be charged.
  public long costOfAnswer(long bytes) {
    return budget == null ? 0 : bytes * answerCopies;
  }
}
