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

/// The members that this leader has sent a snapshot to. Owned by the raft loop.
///
/// A large database takes minutes to send and to open, and the writes of that time do not fit into memory. So these
/// members get the entries after their snapshot from the WAL. Otherwise they would need one snapshot after another.
final class SnapshotReceivers implements CompactedLog {
  /// A receiver is forgotten when it has been silent or up to date for this time, plus a multiple of its transfer's
  /// duration. It accepts entries while it opens the database, and so it can be up to date and then fall behind again.
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final int GRACE_PER_TRANSFER = 4;

  private final RawNode node;
  private final LogLoop logLoop;
  private final Loop loop;
  private final Executor workers;
  private final long tickNanos;
  private final Map<Long, Receiver> receivers = new TreeMap<>();

  private static final class Receiver {
    final long leaderTerm;
    /// By index: the terms from that entry on. The first is the last entry that the snapshot certainly contains.
    final NavigableMap<Long, Long> terms;
    final WalReadAhead entries;
    long transferNanos;
    long idleNanos;
    long match;

    Receiver(long leaderTerm, NavigableMap<Long, Long> terms, WalReadAhead entries) {
      this.leaderTerm = leaderTerm;
      this.terms = terms;
      this.entries = entries;
      this.match = terms.firstKey();
    }
  }

  SnapshotReceivers(RawNode node, LogLoop logLoop, Loop loop, Executor workers, long tickNanos) {
    this.node = node;
    this.logLoop = logLoop;
    this.loop = loop;
    this.workers = workers;
    this.tickNanos = tickNanos;
  }

  /// Raft has asked for a snapshot for `member`.
  void add(long member) {
    if (!node.isLeader()) {
      return;
    }
    NavigableMap<Long, Long> terms = termsOf(node.log());
    WalReadAhead entries =
        new WalReadAhead(
            member, logLoop.openCursor(index -> termAt(terms, index)), workers, loop, () -> node.resumeSending(member));
    receivers.put(member, new Receiver(node.term(), terms, entries));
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
    Receiver receiver = find(member);
    return receiver == null ? NO_TERM : termAt(receiver.terms, index);
  }

  @Override
  public List<Entry> entries(long member, long low, long high, long bytesMax) {
    Receiver receiver = find(member);
    return receiver == null ? List.of() : receiver.entries.get(low, high, bytesMax);
  }

  private @Nullable Receiver find(long member) {
    Receiver receiver = receivers.get(member);
    return receiver != null && isUsable(receiver) ? receiver : null;
  }

  private boolean isUsable(Receiver receiver) {
    return receiver.leaderTerm == node.term() && !receiver.entries.hasFailed();
  }

  /// Whether a member depends on this leader's WAL. Another leader would have to send it a snapshot again.
  boolean isAnyCatchingUp() {
    // Raft's mark of an active member is missing for a tick in each election timeout.
    return receivers.values().stream().anyMatch(one -> one.idleNanos <= 2 * tickNanos);
  }

  /// @param firstIndex of the log in memory
  void tick(long firstIndex) {
    if (receivers.isEmpty()) {
      return;
    }
    Map<Long, Progress.View> progress = node.status().progress();
    receivers.entrySet().removeIf(one -> !advance(one.getValue(), progress.get(one.getKey()), firstIndex));
    keepWantedSegments();
  }

  /// @return whether to keep the receiver
  private boolean advance(Receiver receiver, Progress.@Nullable View progress, long firstIndex) {
    if (progress == null || !isUsable(receiver)) {
      return false;
    }
    boolean isReceiving = progress.state() == ProgressState.SNAPSHOT;
    boolean isCatchingUp = progress.recentActive() && progress.match() + 1 < firstIndex;
    receiver.transferNanos += isReceiving ? tickNanos : 0;
    receiver.idleNanos = isReceiving || isCatchingUp ? 0 : receiver.idleNanos + tickNanos;
    receiver.match = Math.max(receiver.match, progress.match());
    return receiver.idleNanos < GRACE_NANOS + GRACE_PER_TRANSFER * receiver.transferNanos;
  }

  private void keepWantedSegments() {
    logLoop.keepFrom(receivers.values().stream().mapToLong(one -> one.match + 1).min().orElse(Long.MAX_VALUE));
  }
}
