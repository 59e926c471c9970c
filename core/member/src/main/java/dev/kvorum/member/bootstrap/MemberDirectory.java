package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Reads and writes the marker files that Kvorum keeps in `<data-dir>/member`, beside etcd's files. etcd ignores them.
public record MemberDirectory(Disk disk, MemberConfig config) {
  /// What an operator must do when the members of a cluster have not started from the same data.
  public static final String RESTORE_REMEDY =
      "A snapshot must be restored on all members, from the same file and with the same revision flags. If the other"
          + " members have a quorum and the right data, replace this member: `etcdctl member remove`, `etcdctl member"
          + " add`, and a start with an empty data directory and --initial-cluster-state=existing. Otherwise stop all"
          + " members, and restore the snapshot on each";

  private static final String DAMAGED = "damaged";
  private static final String RESTORE_UNCHECKED = "restore-unchecked";
  private static final String RESTORE_REFUSED = "restore-refused";
  private static final String BACKUP_FORCED = "backup-forced";
  private static final int FINDING_BYTES_MAX = 4096;

  /// What the directory holds. The first case that applies counts.
  public sealed interface State {
    /// A finding of damage is recorded.
    ///
    /// @param hasData false if an operator has removed the database and the WAL
    record Damaged(boolean hasData) implements State {}

    /// There is no WAL.
    ///
    /// @param offeredId see [MemberDirectory#offeredId]; 0 for none
    record Empty(long offeredId) implements State {}

    /// The member has found that its restored keys differ from those of the cluster.
    record Refused() implements State {}

    /// The files were copied, so they may lack writes that the member has acknowledged.
    record Copy() implements State {}

    /// Nothing speaks against the files.
    record Original() implements State {}
  }

  public State read() throws IOException {
    if (disk.exists(file(DAMAGED))) {
      return new State.Damaged(disk.exists(config.dbFile()) || Wal.exists(disk, config.walDir()));
    } else if (!Wal.exists(disk, config.walDir())) {
      return new State.Empty(offeredId().first());
    } else if (disk.exists(file(RESTORE_REFUSED))) {
      return new State.Refused();
    }
    return new OriginalMark(disk, config).isCopy() ? new State.Copy() : new State.Original();
  }

  /// An ID that this member has offered to the others, and has not yet used in Raft.
  public NumberMarker offeredId() {
    return new NumberMarker(disk, config.memberDir(), "candidate-");
  }

  /// The history of the backup that this cluster writes. A restored directory has none.
  public NumberMarker backupHistoryId() {
    return new NumberMarker(disk, config.memberDir(), "backup-history-");
  }

  /// A hash of the `--backup-url` at which this member has last found a store.
  public NumberMarker foundBackupUrl() {
    return new NumberMarker(disk, config.memberDir(), "backup-url-");
  }

  /// Exists if the previous start had `--force-new-cluster`. The number is a hash of the peer URLs of that start.
  public NumberMarker forceFlag() {
    return new NumberMarker(disk, config.memberDir(), "force-flag-");
  }

  /// The ID of a voter that has asked for its removal, to become a read replica. Any other removed member stays
  /// out.
  public NumberMarker leavingId() {
    return new NumberMarker(disk, config.memberDir(), "leaving-");
  }

  /// A hash of the addresses in `--initial-cluster` that had no member while this member last served.
  public NumberMarker staleList() {
    return new NumberMarker(disk, config.memberDir(), "stale-list-");
  }

  /// Call this before `--force-new-cluster` changes the log. The old cluster may still run and write its backup.
  public void markForced() throws IOException {
    if (backupHistoryId().first() != 0) {
      create(BACKUP_FORCED);
    }
  }

  /// Whether [#backupHistoryId] is that of the cluster before a `--force-new-cluster`.
  public boolean isForced() {
    return disk.exists(file(BACKUP_FORCED));
  }

  public void clearForced() throws IOException {
    delete(BACKUP_FORCED);
  }

  /// An operator who forces a new cluster overrules the last `etcdctl cluster` command.
  void clearSuccession() throws IOException {
    delete(String.valueOf(config.successionFile().getFileName()));
  }

  // ---- Damage ----

  /// Keeps the text of an earlier finding.
  public void markDamaged(String finding) throws IOException {
    try (DiskFile marker = disk.open(file(DAMAGED), Disk.OpenMode.CREATE)) {
      disk.syncDirectory(config.memberDir()); // first, because a full disk may still take the name
      if (marker.size() == 0) {
        marker.write(StandardCharsets.UTF_8.encode(finding + "\n"), 0);
        marker.sync();
      }
    }
  }

  void clearDamage() throws IOException {
    delete(DAMAGED);
  }

  /// Why a member does not start in [State.Damaged].
  DamagedDataException recordedDamage() throws IOException {
    try (DiskFile marker = disk.open(file(DAMAGED), Disk.OpenMode.READ)) {
      ByteBuffer text = ByteBuffer.allocate((int) Math.min(marker.size(), FINDING_BYTES_MAX));
      marker.readFully(text, 0);
      return new DamagedDataException(
          file(DAMAGED) + " records damage: " + new String(text.array(), StandardCharsets.UTF_8).trim());
    }
  }

  // ---- A restore (ADR 11) ----

  /// Call this before the member's log grows, because only the log of a fresh restore shows that there was one.
  void markRestoreUnchecked() throws IOException {
    disk.delete(file(RESTORE_REFUSED)); // of an earlier restore into this directory
    create(RESTORE_UNCHECKED);
  }

  /// Whether the member was restored, and has not compared its keys with the other members yet.
  public boolean isRestoreUnchecked() {
    return disk.exists(file(RESTORE_UNCHECKED));
  }

  /// The comparison has passed, or the restored data is gone.
  public void clearRestore() throws IOException {
    delete(RESTORE_UNCHECKED);
    delete(RESTORE_REFUSED);
  }

  /// Keeps the member out of the cluster from now on. As a leader, it would send its database to other members.
  public void markRestoreRefused() throws IOException {
    create(RESTORE_REFUSED);
  }

  /// Why a member does not start in [State.Refused].
  DamagedDataException refusedRestore() {
    return new DamagedDataException(
        "an earlier start found that this member's keys differ from the cluster's (see " + file(RESTORE_REFUSED) + "). "
            + RESTORE_REMEDY);
  }

  private Path file(String name) {
    return config.memberDir().resolve(name);
  }

  private void create(String name) throws IOException {
    disk.open(file(name), Disk.OpenMode.CREATE).close();
    disk.syncDirectory(config.memberDir());
  }

  private void delete(String name) throws IOException {
    if (disk.delete(file(name))) {
      disk.syncDirectory(config.memberDir());
    }
  }
}
