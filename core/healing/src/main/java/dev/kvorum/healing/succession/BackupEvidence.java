package dev.kvorum.healing.succession;

import dev.kvorum.member.bootstrap.BackupAccess;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the store of the backup has shown for one plan.
///
/// @param point the moment of a restore, or the end of the backup for a recovery; null if there is none
/// @param grown the names of the timelines that have grown while the plan was made
/// @param nowMillis by this member's clock
/// @param leaderlessSinceMillis from then on, no leader that this member has followed can have stored a segment
record BackupEvidence(
    BackupAccess.@Nullable Point point, BackupAccess.Listing listing, List<String> grown, long nowMillis,
    long leaderlessSinceMillis) {
  /// For a plan that reads no store.
  static final BackupEvidence NONE = of(new BackupAccess.Listing(List.of(), 0));

  /// Before the store has been watched.
  static BackupEvidence of(BackupAccess.Listing listing) {
    return new BackupEvidence(null, listing, List.of(), 0, 0);
  }
}
