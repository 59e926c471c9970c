package dev.kvorum.member.consensus;

import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.CommitTime;
import dev.kvorum.raft.Entry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// How long the appends to the WAL take. Owned by the Raft loop.
final class AppendTimes {
  private final Clock clock;

  /// When each append began that is not durable yet.
  private final Queue<Long> pending = new ArrayDeque<>();

  /// The durable appends whose entries are not all committed.
  private final Deque<Durable> uncommitted = new ArrayDeque<>();

  private volatile @Nullable Long oldestPending;
  private long durableCount;

  private record Durable(long firstIndex, long lastIndex, long nanos) {}

  AppendTimes(Clock clock) {
    this.clock = clock;
  }

  void begun() {
    pending.add(clock.nanos());
    oldestPending = pending.peek();
  }

  /// The oldest pending append has become durable.
  void durable(List<Entry> entries) {
    if (!entries.isEmpty()) {
      long first = entries.getFirst().index();
      while (!uncommitted.isEmpty() && uncommitted.getLast().firstIndex() >= first) {
        uncommitted.removeLast(); // a new leader has replaced these entries
      }
      uncommitted.add(new Durable(first, entries.getLast().index(), pendingNanos()));
    }
    durableCount++;
    pending.poll();
    oldestPending = pending.peek();
  }

  /// Of the appends that hold `entries`, the longest counts.
  CommitTime committed(List<Entry> entries) {
    long last = entries.isEmpty() ? 0 : entries.getLast().index();
    long longest = 0;
    while (!uncommitted.isEmpty() && uncommitted.getFirst().firstIndex() <= last) {
      longest = Math.max(longest, uncommitted.getFirst().nanos());
      if (uncommitted.getFirst().lastIndex() > last) {
        break;
      }
      uncommitted.removeFirst();
    }
    return new CommitTime(clock.nanos(), longest);
  }

  long durableCount() {
    return durableCount;
  }

  boolean hasPending() {
    return !pending.isEmpty();
  }

  /// The age of the oldest append that is not durable yet, or 0. Any thread.
  long pendingNanos() {
    Long since = oldestPending;
    return since == null ? 0 : clock.nanos() - since;
  }
}
