package dev.kvorum.member;

import dev.kvorum.bolt.PageScrub;
import dev.kvorum.env.Loop;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.wal.SyncedExtent;
import java.io.IOException;
import java.util.function.Consumer;

/// The part of a [MemberView] about the WAL and the database. Any thread, unless a method says otherwise.
public final class StorageView {
  private final Replica replica;

  StorageView(Replica replica) {
    this.replica = replica;
  }

  /// The loop for short tasks that may wait for the disk. They run between two commits.
  public Loop diskLoop() {
    return replica.backendLoop.loop();
  }

  /// See [PageScrub#step]. On [#diskLoop].
  public long scrub(PageScrub pass, int bytesMax) throws IOException {
    return replica.backendLoop.scrub(pass, bytesMax);
  }

  public SyncedExtent syncedExtent() {
    return replica.logLoop.syncedExtent();
  }

  /// The age of the oldest append that is not durable yet, or 0.
  public long pendingAppendNanos() {
    return replica.raftLoop.pendingAppendNanos();
  }

  /// Whether writes are refused, because keys and leases fill their memory.
  public boolean areKeysAtLimit() {
    return replica.jobs.memory().isCrowded();
  }

  /// How much of their memory the keys and leases take.
  public int keyMemoryPercent() {
    return replica.jobs.memory().keyPercent();
  }

  /// The memory that the keys and leases take.
  public long keyBytes() {
    return replica.jobs.memory().keyBytes();
  }

  public long leaseTtlMinSeconds() {
    return replica.machine.options().leaseTtlMinSeconds();
  }

  /// On the apply loop.
  public boolean isDefragmenting() {
    return replica.jobs.defragmentation().isRunning();
  }

  /// On the apply loop.
  public boolean isCompacting() {
    return replica.machine.keys().compaction() != null;
  }

  /// On the apply loop.
  ///
  /// @param opened gets the database with exactly the entries that are applied now, on [#diskLoop], and must close it
  public void openSnapshot(Consumer<BackendSnapshot> opened) {
    replica.jobs.commits().openSnapshot(opened);
  }
}
