package dev.kvorum.member.consensus;

import dev.kvorum.env.Loop;
import dev.kvorum.raft.CompactedLog;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.LogContents;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.tracker.Progress;
import dev.kvorum.raft.tracker.ProgressState;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The followers that get entries from this leader's WAL, because its memory no longer has them. Owned by the raft
/// loop.
///
/// - Those that it has sent a snapshot to. A large database takes minutes to send and to open, and the writes of that
///   time do not fit into memory. They would need one snapshot after another.
/// - Those that are behind by few but large entries, which etcd would still have in memory. A snapshot would cost more,
///   and a follower cannot answer the writes of its clients that a snapshot contains.
final class LaggingFollowers implements CompactedLog {
  /// A follower is forgotten when it has been silent or up to date for this time, plus a multiple of its transfer's
  /// duration. It accepts entries while it opens a database, and so it can be up to date and then fall behind again.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int GRACE_PER_TRANSFER = 4;

  private final RawNode node;
  private final LogLoop logLoop;
  private final Loop loop;
  private final Executor workers;
  private final long tickNanos;
  private final Map<Long, Follower> followers = new TreeMap<>();

  private static final class Follower {
    final long leaderTerm;
    final boolean isAfterSnapshot;
    /// By index: the terms from that entry on. The first is an entry that the follower or its snapshot contains.
    final NavigableMap<Long, Long> terms;
    final WalReadAhead entries;
    long transferNanos;
    long idleNanos;
    long match;

    Follower(long leaderTerm, boolean isAfterSnapshot, NavigableMap<Long, Long> terms, WalReadAhead entries) {
      this.leaderTerm = leaderTerm;
      this.isAfterSnapshot = isAfterSnapshot;
      this.terms = terms;
      this.entries = entries;
      this.match = terms.firstKey();
    }
  }

  LaggingFollowers(RawNode node, LogLoop logLoop, Loop loop, Executor workers, long tickNanos) {
    this.node = node;
    this.logLoop = logLoop;
    this.loop = loop;
    this.workers = workers;
    this.tickNanos = tickNanos;
  }

  /// Raft has asked for a snapshot for `member`.
  void getsSnapshot(long member) {
    if (node.isLeader()) {
      add(member, true);
    }
  }

  /// The entries `[firstIndex, index]` are about to leave the memory.
  ///
  /// @param matchMin a follower with fewer entries gets a snapshot, as from etcd
  void beforeCompaction(long firstIndex, long index, long matchMin) {
    if (!node.isLeader() || (index <= matchMin && followers.isEmpty())) {
      return;
    }
    node.status().progress().forEach(
        (member, progress) -> {
          Follower known = find(member);
          if (known == null && progress.match() >= Math.max(matchMin, firstIndex - 1) && progress.match() < index) {
            add(member, false);
          } else if (known != null && !known.isAfterSnapshot && progress.match() < matchMin) {
            followers.remove(member);
            keepWantedSegments();
          }
        });
  }

  private void add(long member, boolean isAfterSnapshot) {
    NavigableMap<Long, Long> terms = termsOf(node.log());
    WalReadAhead entries =
        new WalReadAhead(
            member, logLoop.openCursor(index -> termAt(terms, index)), workers, loop, () -> node.resumeSending(member));
    followers.put(member, new Follower(node.term(), isAfterSnapshot, terms, entries));
    keepWantedSegments();
  }

  /// A leader's log ends with an entry of its own term, which all later entries have too.
  private static NavigableMap<Long, Long> termsOf(LogContents log) {
    NavigableMap<Long, Long> terms = new TreeMap<>();
    long term = log.startTerm();
    terms.put(log.startIndex(), term);
    for (Entry entry : log.entries()) {
      if (entry.term() != term) {
        term = entry.term();
        terms.put(entry.index(), term);
      }
    }
    return terms;
  }

  private static long termAt(NavigableMap<Long, Long> terms, long index) {
    Map.Entry<Long, Long> run = terms.floorEntry(index);
    return run == null ? NO_TERM : run.getValue();
  }

  @Override
  public long term(long member, long index) {
    Follower follower = find(member);
    return follower == null ? NO_TERM : termAt(follower.terms, index);
  }

  @Override
  public List<Entry> entries(long member, long low, long high, long bytesMax) {
    Follower follower = find(member);
    return follower == null ? List.of() : follower.entries.get(low, high, bytesMax);
  }

  private @Nullable Follower find(long member) {
    Follower follower = followers.get(member);
    return follower != null && isUsable(follower) ? follower : null;
  }

  private boolean isUsable(Follower follower) {
    return follower.leaderTerm == node.term() && !follower.entries.hasFailed();
  }

  /// Whether a member depends on this leader's WAL. Another leader would have to send it a snapshot again.
  boolean isAnyCatchingUp() {
    // Raft's mark of an active member is missing for a tick in each election timeout.
    return followers.values().stream().anyMatch(one -> one.idleNanos <= 2 * tickNanos);
  }

  /// @param firstIndex of the log in memory
  void tick(long firstIndex) {
    if (followers.isEmpty()) {
      return;
    }
    Map<Long, Progress.View> progress = node.status().progress();
    followers.entrySet().removeIf(one -> !advance(one.getValue(), progress.get(one.getKey()), firstIndex));
    keepWantedSegments();
  }

  /// @return whether to keep the follower
  private boolean advance(Follower follower, Progress.@Nullable View progress, long firstIndex) {
    if (progress == null || !isUsable(follower)) {
      return false;
    }
    boolean isReceiving = progress.state() == ProgressState.SNAPSHOT;
    boolean isCatchingUp = progress.recentActive() && progress.match() + 1 < firstIndex;
    follower.transferNanos += isReceiving ? tickNanos : 0;
    follower.idleNanos = isReceiving || isCatchingUp ? 0 : follower.idleNanos + tickNanos;
    follower.match = Math.max(follower.match, progress.match());
    return follower.idleNanos < GRACE_NANOS + GRACE_PER_TRANSFER * follower.transferNanos;
  }

  private void keepWantedSegments() {
    logLoop.keepFrom(followers.values().stream().mapToLong(one -> one.match + 1).min().orElse(Long.MAX_VALUE));
  }
}
