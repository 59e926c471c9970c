package dev.kvorum.member.healing.join;

import dev.kvorum.env.Disk;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Notices that the database or the WAL was deleted under a running member, and has the member replaced.
///
/// The member serves clients until then. Its open files are correct, and may be the last copy of the data.
public record DeletionCheck(MemberParts parts, Survey survey, Runnable restart) {
  private static final String NEXT =
      "the member loses its data when it stops. It joins again when the others are a healthy majority."
          + " If they are not, save a snapshot from it now";

  /// Checks once in each election timeout, on the backend loop, which may wait for the disk. Any thread.
  public void start() {
    parts.backendLoop().loop().schedule(parts.electionNanos(), this::check);
  }

  private void check() {
    Path missing = missingPath();
    if (missing != null) {
      parts.log().reportState(HealingStep.DATA_DELETED, "the data at " + missing + " is gone", NEXT);
      if (!parts.damage().needsReplacement()) {
        parts.damage().filesDeleted();
        parts.loop().execute(this::withdraw);
      }
    }
    start();
  }

  private @Nullable Path missingPath() {
    Disk disk = parts.world().disk();
    MemberConfig config = parts.config();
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
    Withdrawal withdrawal = new Withdrawal(parts, survey);
    withdrawal.avoidLeadership();
    // One command may have deleted the files of several members. All of them must have noticed before one stops.
    parts.loop().schedule(2 * parts.electionNanos(), () -> withdrawal.awaitReplacement(restart));
  }
}
