package dev.kvorum.member.storage;

import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.member.config.LogOptions;
import dev.kvorum.member.consensus.LogLoop;
import dev.kvorum.member.consensus.SnapshotWriting;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.wal.SnapStore;
import dev.kvorum.wal.WalSnapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes Raft snapshots, often enough that a restart has little to replay. Owned by the apply loop.
public final class SnapshotJob {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotJob.class);

  /// A snapshot is due when the entries since the last one exceed this size, because a restart loads them all, perhaps
  /// with less memory. The memory plan may lower the limit.
  private static final long REPLAYED_BYTES_MAX = 32L << 20;

  private final Clock clock;
  private final Meters meters;
  private final LogOptions options;
  private final StateMachine machine;
  private final ApplyLoop applyLoop;
  private final BackendLoop backendLoop;
  private final LogLoop logLoop;
  private final BackendCommits commits;
  private final SnapStore snapStore;
  private final MemoryBudget memory;
  private final long memberId;
  private Phase phase = Phase.IDLE;
  /// Whether a snapshot is due regardless of the number of entries.
  private boolean forced;
  private long lastIndex;
  /// The size of the entries that were applied since the last snapshot began.
  private long replayedBytes;

  private enum Phase {
    IDLE,
    /// From the apply loop to bolt, to the `.snap` file, to the log, and back.
    SAVING
  }

  /// @param lastIndex of the last snapshot in the WAL
  SnapshotJob(
      Clock clock,
      Meters meters,
      LogOptions options,
      StateMachine machine,
      ApplyLoop applyLoop,
      BackendLoop backendLoop,
      LogLoop logLoop,
      BackendCommits commits,
      SnapStore snapStore,
      MemoryBudget memory,
      long memberId,
      long lastIndex) {
    this.clock = clock;
    this.meters = meters;
    this.options = options;
    this.machine = machine;
    this.applyLoop = applyLoop;
    this.backendLoop = backendLoop;
    this.logLoop = logLoop;
    this.commits = commits;
    this.snapStore = snapStore;
    this.memory = memory;
    this.memberId = memberId;
    this.lastIndex = lastIndex;
  }

  /// The index of the last snapshot in the WAL.
  public long lastIndex() {
    return lastIndex;
  }

  /// Takes a snapshot at the end of this turn, regardless of the number of entries.
  public void force() {
    forced = true;
  }

  /// @param bytes of the entries that the turn applied
  /// @return whether a snapshot was begun
  boolean turnEnded(long index, long bytes) {
    replayedBytes += bytes;
    boolean isDue =
        index - lastIndex > options.snapshotEntries()
            || replayedBytes > Math.min(REPLAYED_BYTES_MAX, memory.share(Part.WRITES) / 2);
    boolean begins = (forced || isDue) && phase == Phase.IDLE;
    if (begins) {
      take(index);
    }
    return begins;
  }

  /// Takes a snapshot at the applied index: commits bolt, writes the `.snap` file, records it in the WAL, and releases
  /// older segments. In this order, the member can restart after a crash at any point.
  private void take(long index) {
    phase = Phase.SAVING;
    LOG.atInfo()
        .addKeyValue("local-member-id", MemberIds.toHex(memberId))
        .addKeyValue("local-member-applied-index", index)
        .addKeyValue("local-member-snapshot-index", lastIndex)
        .addKeyValue("local-member-snapshot-count", options.snapshotEntries())
        .addKeyValue("snapshot-forced", forced)
        .log("triggering snapshot");
    forced = false;
    replayedBytes = 0;
    Snapshot snapshot = Memberships.snapshot(machine.membership().view(), index, applyLoop.appliedTerm());
    commits.commit();
    backendLoop.onDisk(
        "save a raft snapshot",
        () -> {
          new SnapshotWriting(clock, meters).save(snapStore, snapshot);
          logLoop.saveSnapshot(WalSnapshot.of(snapshot), () -> applyLoop.loop().execute(() -> saved(index)));
        });
  }

  private void saved(long index) {
    if (index <= lastIndex) {
      return; // a snapshot from the leader arrived meanwhile
    }
    phase = Phase.IDLE;
    lastIndex = index;
    LOG.atInfo().addKeyValue("snapshot-index", index).log("saved snapshot to disk");
  }

  /// A snapshot from the leader at `index` has replaced the state.
  void replaced(long index) {
    phase = Phase.IDLE;
    lastIndex = index;
    replayedBytes = 0;
  }
}
