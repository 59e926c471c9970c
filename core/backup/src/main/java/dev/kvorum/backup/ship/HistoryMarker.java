package dev.kvorum.backup.ship;

import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.Collections;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The file `member/backup-history-<id>`. By it, a member knows its history after a gap in the log. A restored
/// directory does not have it. Owned by the log's [StoreLoop].
///
/// A clone has the file, too. So the file is *in doubt* if the directory was copied, was forced into a new cluster, or
/// runs at an address that neither it nor the membership knows. The next [#write] ends the doubt.
final class HistoryMarker {
  private final MemberView local;
  private final MemberDirectory directory;
  private final DirectoryStamp stamp;
  private volatile @Nullable Integer id;
  private boolean isInDoubt;

  HistoryMarker(MemberView local) {
    this.local = local;
    this.directory = new MemberDirectory(local.world().disk(), local.config());
    this.stamp = new DirectoryStamp(local.world().disk(), local.config());
  }

  /// What was last read or written, or 0. Any thread.
  int known() {
    return Objects.requireNonNullElse(id, 0);
  }

  /// 0 if there is none, or if it is in doubt. Call it only after the member has caught up.
  int read() throws IOException {
    if (id == null) {
      int marked = (int) directory.backupHistoryId().first();
      DirectoryStamp.State state = stamp.read();
      boolean hasHistory = marked != 0 || state != DirectoryStamp.State.ABSENT;
      boolean hasMoved = state != DirectoryStamp.State.UNCHANGED && !isListedAtOwnAddress();
      isInDoubt = directory.isForced() || (hasHistory && (state == DirectoryStamp.State.COPIED || hasMoved));
      if (!isInDoubt && marked != 0 && state != DirectoryStamp.State.UNCHANGED) {
        stamp.write();
      }
      id = isInDoubt ? 0 : marked;
    }
    return id;
  }

  private boolean isListedAtOwnAddress() {
    ClusterMember self = local.state().membership().member(local.memberId());
    return self != null && !Collections.disjoint(self.peerUrlsOrNone(), local.config().advertised().peer());
  }

  boolean isInDoubt() throws IOException {
    read();
    return isInDoubt;
  }

  void write(int historyId) throws IOException {
    if (historyId != read()) {
      directory.backupHistoryId().write(historyId);
      stamp.write();
      directory.clearForced();
      isInDoubt = false;
      id = historyId;
    }
  }
}
