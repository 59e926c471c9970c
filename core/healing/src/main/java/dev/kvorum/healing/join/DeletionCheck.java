package dev.kvorum.healing.join;

import dev.kvorum.env.Disk;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Notices that the database or the WAL was deleted under a running member, and has the member replaced.
///
/// The member serves clients until then. Its open files are correct, and may be the last copy of the data.
public record DeletionCheck(MemberView local, MemberActions actions, Quarantine quarantine) {
  private static final String NEXT =
      "the member loses its data when it stops. It joins again when the others are a healthy majority."
          + " If they are not, save a snapshot from it now";
  private static final String NEXT_IF_ALONE =
      "the only member loses its data when it stops. Save a snapshot from it now, and restore that snapshot";

  /// Checks once in each election timeout, on the backend loop, which may wait for the disk. Any thread.
  public void start() {
    local.storage().diskLoop().schedule(local.electionNanos(), this::check);
  }

  private void check() {
    Path missing = missingPath();
    if (missing != null) {
      String next = quarantine.isAlone() ? NEXT_IF_ALONE : NEXT;
      local.healingLog().reportState(HealingStep.DATA_DELETED, "the data at " + missing + " is gone", next);
      if (!local.needsReplacement()) {
        actions.damage().filesDeleted();
        local.loop().execute(this::withdraw);
      }
    }
    start();
  }

  private @Nullable Path missingPath() {
    Disk disk = local.world().disk();
    MemberConfig config = local.config();
    try {
      if (!disk.exists(config.dbFile())) {
        return config.dbFile();
      }
      return Wal.exists(disk, config.walDir()) ? null : config.walDir();
    } catch (IOException unknown) {
      return null; // the scrub reports a directory that cannot be read
    }
  }

  private void withdraw() {
    // One command may have deleted the files of several members. All of them must have noticed before one stops.
    local.loop().schedule(2 * local.electionNanos(), quarantine::awaitReplacement);
  }
}
