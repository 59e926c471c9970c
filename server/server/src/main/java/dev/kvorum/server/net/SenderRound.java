package dev.kvorum.server.net;

import dev.kvorum.member.request.MemoryBudget;
import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the requests of one size that all [Sender]s together have in the member. The connections of one event loop
/// take turns. Owned by that loop.
///
/// A request counts here only in the period in which it got its room, and in the next. What has arrived of it by then
/// is charged to the budget. So a client that announces requests and does not send them holds others up only briefly.
/// A loop that counts no request has room for one, so no loop depends on another to be woken.
final class SenderRound {
  static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// The part of the free budget. It is more than one connection may take, which leaves room for a second.
  private static final int FREE_PARTS = 8;

  private final EventExecutor loop;
  private final MemoryBudget memory;
  private final AtomicLong bytesOfAllLoops;
  private final SequencedSet<Sender.Lane> turns = new LinkedHashSet<>();
  private long period;
  private long bytesOfPeriod;
  private long bytesOfPreviousPeriod;
  private boolean hasTimer;

  SenderRound(EventExecutor loop, MemoryBudget memory, AtomicLong bytesOfAllLoops) {
    this.loop = loop;
    this.memory = memory;
    this.bytesOfAllLoops = bytesOfAllLoops;
  }

  long freeBytes() {
    return memory.limitBytes() - memory.usedBytes();
  }

  /// Whether a new request may pass, because it fits and no other connection waits.
  boolean hasRoomNow(long bytes) {
    return nextBytes() == 0 && fits(bytes);
  }

  private boolean fits(long bytes) {
    return bytesOfPeriod + bytesOfPreviousPeriod == 0 || bytesOfAllLoops.get() + bytes <= freeBytes() / FREE_PARTS;
  }

  /// Gives `lane` a turn, if it has a request that waits only for this round.
  void add(Sender.Lane lane) {
    if (lane.nextBytes() > 0) {
      turns.add(lane);
      startTimer(); // no other request may be left to end its wait
    } else {
      turns.remove(lane);
    }
  }

  void resumeWaiting() {
    for (long bytes = nextBytes(); bytes > 0 && fits(bytes); bytes = nextBytes()) {
      turns.removeFirst().resumeNext();
    }
  }

  /// A lane that loses its turn here comes back when one of its requests ends.
  private long nextBytes() {
    for (; !turns.isEmpty(); turns.removeFirst()) {
      long bytes = turns.getFirst().nextBytes();
      if (bytes > 0) {
        return bytes;
      }
    }
    return 0;
  }

  /// @return the period, for [#give]
  long take(long bytes) {
    bytesOfPeriod += bytes;
    bytesOfAllLoops.addAndGet(bytes);
    startTimer();
    return period;
  }

  void give(long bytes, long ofPeriod) {
    if (ofPeriod == period) {
      bytesOfPeriod -= bytes;
    } else if (ofPeriod == period - 1) {
      bytesOfPreviousPeriod -= bytes;
    } else {
      return;
    }
    bytesOfAllLoops.addAndGet(-bytes);
  }

  private void startTimer() {
    if (!hasTimer) {
      hasTimer = true;
      loop.schedule(this::nextPeriod, PERIOD_NANOS, TimeUnit.NANOSECONDS);
    }
  }

  private void nextPeriod() {
    hasTimer = false;
    period++;
    bytesOfAllLoops.addAndGet(-bytesOfPreviousPeriod);
    bytesOfPreviousPeriod = bytesOfPeriod;
    bytesOfPeriod = 0;
    if (bytesOfPreviousPeriod > 0) {
      startTimer();
    }
    resumeWaiting();
  }
}
