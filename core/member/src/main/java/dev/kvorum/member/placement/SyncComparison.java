package dev.kvorum.member.placement;

import dev.kvorum.member.consensus.SyncTotals;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;

/// Compares the WAL syncs of the leader with those of one follower.
///
/// A *sample* covers a period in which both members synced, so both figures come from the same load. A long sync
/// spoils only one sample.
final class SyncComparison {
  private static final int SAMPLES_MAX = 30;
  private static final int SLOW_SAMPLES_MIN = 24;
  private static final int FOLLOWER_SLOW_SAMPLES = 3;
  private static final int AGE_ELECTIONS_MAX = 600;
  private static final int SLOW_FACTOR = 4;

  /// A smaller gain is not worth a leader transfer.
  private static final long DIFFERENCE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

  /// Up to this size, a batch is assumed to have no effect on the time of its sync. Scaling all sizes would hide a slow
  /// disk, because slow syncs make the batches larger.
  private static final long SMALL_BATCH_BYTES = 256 << 10;

  private final long electionNanos;
  private final long ageNanosMax;
  private final ArrayDeque<Sample> samples = new ArrayDeque<>();
  private SyncTotals leaderBefore;
  private SyncTotals followerBefore;

  private record Sample(long atNanos, long leaderNanos, long followerNanos, boolean isSlow, boolean isFollowerSlow) {}

  /// The arguments are the totals at which the first sample begins.
  SyncComparison(long electionNanos, SyncTotals leader, SyncTotals follower) {
    this.electionNanos = electionNanos;
    this.ageNanosMax = AGE_ELECTIONS_MAX * electionNanos;
    this.leaderBefore = leader;
    this.followerBefore = follower;
  }

  /// Takes the totals of both members since their starts.
  void add(long nowNanos, SyncTotals leaderNow, SyncTotals followerNow) {
    SyncTotals leader = leaderNow.since(leaderBefore);
    SyncTotals follower = followerNow.since(followerBefore);
    if (follower.count() < 0 || follower.nanos() < 0) {
      samples.clear(); // the follower has restarted
    } else if (leader.count() == 0 || follower.count() == 0) {
      return;
    } else {
      samples.add(sample(nowNanos, leader, follower));
      if (samples.size() > SAMPLES_MAX) {
        samples.remove();
      }
    }
    leaderBefore = leaderNow;
    followerBefore = followerNow;
  }

  private static Sample sample(long nowNanos, SyncTotals leader, SyncTotals follower) {
    long leaderNanos = leader.nanos() / leader.count();
    long followerNanos = follower.nanos() / follower.count();
    return new Sample(nowNanos, leaderNanos, followerNanos, isSlower(leader, follower), isSlower(follower, leader));
  }

  private static boolean isSlower(SyncTotals one, SyncTotals other) {
    long nanos = one.nanos() / one.count();
    long otherNanos = other.nanos() / other.count();
    double expectedNanos = otherNanos * Math.max(1, (double) batchBytes(one) / batchBytes(other));
    return nanos >= SLOW_FACTOR * expectedNanos && nanos - expectedNanos >= DIFFERENCE_NANOS_MIN;
  }

  private static long batchBytes(SyncTotals syncs) {
    return Math.max(SMALL_BATCH_BYTES, syncs.bytes() / syncs.count());
  }

  /// Whether the leader was far slower in most of the recent samples, and in the last one.
  boolean isLeaderSlow(long nowNanos) {
    long slow = samples.stream().filter(one -> one.isSlow() && nowNanos - one.atNanos() <= ageNanosMax).count();
    return slow >= SLOW_SAMPLES_MIN && samples.getLast().isSlow();
  }

  DiskSpeed speed(long nowNanos) {
    Sample last = samples.peekLast();
    long ageNanos = last == null ? Long.MAX_VALUE : nowNanos - last.atNanos();
    if (ageNanos <= electionNanos && isLeaderSlow(nowNanos)) { // the disk may have recovered since an older sample
      return new DiskSpeed.Faster(leaderNanos(), followerNanos());
    }
    long slow = samples.reversed().stream().takeWhile(Sample::isFollowerSlow).count();
    boolean isSlower = slow >= FOLLOWER_SLOW_SAMPLES && ageNanos <= ageNanosMax;
    return isSlower ? new DiskSpeed.Slower() : new DiskSpeed.Similar();
  }

  /// The median over the samples, of which there must be one.
  long leaderNanos() {
    return median(Sample::leaderNanos);
  }

  /// See [#leaderNanos].
  long followerNanos() {
    return median(Sample::followerNanos);
  }

  private long median(ToLongFunction<Sample> figure) {
    return samples.stream().mapToLong(figure).sorted().toArray()[samples.size() / 2];
  }
}
