package dev.kvorum.member.consensus;

import dev.kvorum.api.placementpb.Waits;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.CommitProgress;
import dev.kvorum.member.apply.StateMemory;
import dev.kvorum.member.config.RaftOptions;
import dev.kvorum.raft.RawNode;
import dev.kvorum.raft.tracker.Progress;
import dev.kvorum.raft.tracker.ProgressState;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// For how long the WAL, the database and the apply loop of this member have made no progress, and on a leader, the
/// acknowledgements of each voter. Owned by the raft loop.
public final class Stalls {
  /// A stall is forgotten this many election timeouts after its end at the latest.
  private static final int MEMORY_ELECTIONS_MAX = 4;

  /// The database is written behind. Until its backlog fills, a long commit delays no request.
  private static final int DATABASE_ELECTIONS = 5;

  private static final int GRACE_ELECTIONS_MAX = 5;

  private final RaftOptions options;
  private final RawNode node;
  private final AppendTimes appends;
  private final ApplyLoop applyLoop;
  private final CommitProgress commits;
  private final StateMemory stateMemory;
  private final StallTimer wal;
  private final StallTimer database;
  private final StallTimer apply;
  private final Map<Long, StallTimer> acknowledgements = new HashMap<>();
  private @Nullable Stall present;

  /// A part that has made no progress for an election timeout or more.
  public record Stall(String part, long nanos) {}

  Stalls(
      RaftOptions options, RawNode node, AppendTimes appends, ApplyLoop applyLoop, CommitProgress commits,
      StateMemory stateMemory) {
    this.options = options;
    this.node = node;
    this.appends = appends;
    this.applyLoop = applyLoop;
    this.commits = commits;
    this.stateMemory = stateMemory;
    this.wal = newTimer();
    this.database = newTimer();
    this.apply = newTimer();
  }

  private StallTimer newTimer() {
    return new StallTimer(MEMORY_ELECTIONS_MAX * options.electionTicks());
  }

  void tick() {
    wal.tick(appends.hasPending(), appends.durableCount());
    database.tick(commits.isCommitting(), commits.commits());
    apply.tick(node.committed() > applyLoop.progress(), applyLoop.progress());
    present = find();
    if (node.isLeader()) {
      node.status().progress().forEach(this::tickAcknowledgements);
    } else {
      acknowledgements.clear();
    }
  }

  /// A member that needs a snapshot waits for this leader, and not for its own disk.
  private void tickAcknowledgements(long id, Progress.View member) {
    boolean hasWork = member.match() < node.lastIndex() && member.state() != ProgressState.SNAPSHOT;
    acknowledgements.computeIfAbsent(id, none -> newTimer()).tick(hasWork, member.match());
  }

  /// What kept this member from serving at the last tick, or null.
  public @Nullable Stall present() {
    return present;
  }

  private @Nullable Stall find() {
    int electionTicks = options.electionTicks();
    if (isWalStalled()) {
      return new Stall("WAL", nanos(wal.ticks()));
    } else if (apply.ticks() >= electionTicks) {
      return new Stall("apply loop", nanos(apply.ticks()));
    }
    int databaseTicksMax = (stateMemory.isCommitDue() ? 1 : DATABASE_ELECTIONS) * electionTicks;
    return database.ticks() >= databaseTicksMax ? new Stall("database", nanos(database.ticks())) : null;
  }

  /// The longest recent stalls of this member.
  public Waits recent() {
    int longest = Math.max(wal.recentTicks(), Math.max(database.recentTicks(), apply.recentTicks()));
    return Waits.newBuilder().setWalNanos(nanos(wal.recentTicks())).setLongestNanos(nanos(longest)).build();
  }

  /// What this leader can tell of a member that reports no stalls. One that needs a snapshot cannot take over.
  public Waits acknowledgementsOf(long id) {
    StallTimer timer = acknowledgements.get(id);
    long nanos = timer == null ? 0 : nanos(timer.recentTicks());
    Progress.View member = node.status().progress().get(id);
    boolean needsSnapshot = member != null && member.state() == ProgressState.SNAPSHOT;
    return Waits.newBuilder().setWalNanos(nanos).setLongestNanos(needsSnapshot ? Long.MAX_VALUE : nanos).build();
  }

  /// Whether a sync of the WAL has lasted for the whole last tick.
  boolean isSyncing() {
    return wal.ticks() > 0;
  }

  public boolean isWalStalled() {
    return wal.ticks() >= options.electionTicks();
  }

  public boolean isCommitLate() {
    return database.ticks() >= options.electionTicks();
  }

  /// How much longer than usual this member waits for answers. The others may have to sync first, on disks that are as
  /// slow as its own.
  int graceTicks() {
    return Math.min(2 * wal.recentTicks(), GRACE_ELECTIONS_MAX * options.electionTicks());
  }

  /// Whether a sync of the WAL has outlasted the longest grace.
  public boolean isWalHung() {
    return wal.ticks() >= GRACE_ELECTIONS_MAX * options.electionTicks();
  }

  private long nanos(int ticks) {
    return ticks * options.tickNanos();
  }
}
