package dev.kvorum.backup.ship;

import dev.kvorum.api.backuppb.BackupProgress;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.format.ObjectName;
import dev.kvorum.member.MemberView;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Checks on a follower that its store has what the leader has shipped. If a shared file system is not mounted on one
/// of them, the same URL leads to different directories, and no write fails. Owned by the apply loop.
final class StoreCheck {
  private static final String FIND = "find the leader's objects";

  private final MemberView local;
  private final BackupTarget target;
  private final BackupStatus status;
  private final StoreLoop storeLoop;
  private final StorePresence presence;

  private @Nullable BackupProgress reported;
  private long reportedAtNanos;
  private boolean isBusy;

  StoreCheck(MemberView local, BackupTarget target, BackupStatus status, StoreLoop storeLoop, StorePresence presence) {
    this.local = local;
    this.target = target;
    this.status = status;
    this.storeLoop = storeLoop;
    this.presence = presence;
  }

  /// Checks each report one period later, because a network file system can show an old listing.
  void proceed(BackupProgress progress) {
    BackupProgress earlier = reported;
    long nowNanos = local.world().clock().nanos();
    if (isBusy || (earlier != null && nowNanos - reportedAtNanos < target.options().idleNanos())) {
      return;
    }
    reported = progress;
    reportedAtNanos = nowNanos;
    boolean isVoter = local.state().membership().isVoter(local.memberId()); // a read replica need not reach the store
    if (isVoter && earlier != null && earlier.getHistoryId() == progress.getHistoryId()) {
      isBusy = true;
      storeLoop.attempt(FIND, () -> find(earlier), () -> isBusy = false);
    }
  }

  private void find(BackupProgress shipped) throws IOException {
    boolean isFound = false;
    try {
      presence.check();
      History history = new History(target.store(), target.keys(), local.clusterId(), shipped.getHistoryId());
      ObjectName tail = history.tail();
      isFound = tail != null && tail.index() >= shipped.getIndex();
      if (!isFound) {
        throw new IOException(
            target.url() + " lacks the newest objects of " + history.name()
                + ". Check the mount and --backup-url on this member and on the leader");
      }
    } finally {
      status.storeChecked(isFound);
    }
  }
}
