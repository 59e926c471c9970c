package dev.kvorum.member.maintenance;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.apply.Memberships;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.MemoryPlan.Part;
import dev.kvorum.member.config.LogOptions;
import dev.kvorum.member.consensus.LogLoop;
import dev.kvorum.member.consensus.SnapshotWriting;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.wal.SnapStore;
import dev.kvorum.wal.WalSnapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes raft snapshots, from which a restart goes on: often enough that it has little to replay. Owned by the apply
/// loop.
public final class SnapshotJob {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotJob.class);

  /// Entries of more bytes than this behind the last snapshot bring on the next: a restart holds them all, and may have
  /// to do with less memory than there is now. Less where memory is scarce.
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
  /// Whether the next is to be taken however few entries there are.
  private boolean forced;
  private long lastIndex;
  /// Of entries applied since the last one was begun.
  private long replayedBytes;

  private enum Phase {
    IDLE,
    /// From the apply loop to bolt, to the `.snap` file, to the log, and back.
    SAVING
  }

  /// @param lastIndex where the log's last mark is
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

  /// Where the log's last mark is.
  public long lastIndex() {
    return lastIndex;
  }

  /// With the end of this turn one is taken, however few entries have come since the last.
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

  /// Takes one at `index`, the last applied: first bolt holds it, then the `.snap` file, then the WAL says so and lets
  /// go of what is older. In this order a crash at any point finds a start.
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
    ConfState confState = Memberships.confState(machine.membership().view());
    Bytes document = Memberships.v2Document(machine.membership().view(), index);
    Snapshot snapshot = new Snapshot(document, confState, index, applyLoop.appliedTerm());
    commits.commit();
    backendLoop.onDisk(
        "save a raft snapshot",
        () -> {
          new SnapshotWriting(clock, meters).save(snapStore, snapshot);
          logLoop.saveSnapshot(
              new WalSnapshot(index, snapshot.term(), confState), () -> applyLoop.loop().execute(() -> saved(index)));
        });
  }

  private void saved(long index) {
    if (index <= lastIndex) {
      return; // one from the leader came meanwhile
    }
    phase = Phase.IDLE;
    lastIndex = index;
    LOG.atInfo().addKeyValue("snapshot-index", index).log("saved snapshot to disk");
  }

  /// One from the leader, at `index`, has taken the state's place.
  void replaced(long index) {
    phase = Phase.IDLE;
    lastIndex = index;
    replayedBytes = 0;
  }
}
