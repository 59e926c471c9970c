package dev.kvorum.backup.ship;

import dev.kvorum.env.Disk;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.NumberMarker;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The file `member/backup-history-<id>`. By it, a member knows its history after a gap in the log. A restored
/// directory does not have it. Owned by the log's [StoreLoop].
final class HistoryMarker {
  private final NumberMarker file;
  private volatile @Nullable Integer id;

  HistoryMarker(Disk disk, MemberConfig config) {
    this.file = new MemberDirectory(disk, config).backupHistoryId();
  }

  /// What was last read or written, or 0. Any thread.
  int known() {
    return Objects.requireNonNullElse(id, 0);
  }

  /// 0 if there is none.
  int read() throws IOException {
    if (id == null) {
      id = (int) file.first();
    }
    return id;
  }

  void write(int historyId) throws IOException {
    if (historyId != read()) {
      file.write(historyId);
      id = historyId;
    }
  }
}
