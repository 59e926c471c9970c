package dev.kvorum.backup.ship;

import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.NumberMarker;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;

/// Tells a new store from one that is not mounted. A leader creates the directory of a new store. If it did that below
/// an empty mount point, the backup would go to its own disk, and a plan would miss all other timelines.
///
/// The file `member/backup-url-<hash>` says that the member has found a store at that URL. Thread-safe.
final class StorePresence {
  private final ObjectStore store;
  private final NumberMarker marker;
  private final long urlHash;
  private final AtomicBoolean wasFound = new AtomicBoolean();

  StorePresence(MemberView local, BackupTarget target) {
    this.store = target.store();
    this.marker = new MemberDirectory(local.world().disk(), local.config()).foundBackupUrl();
    this.urlHash = target.urlHash();
  }

  /// @throws IOException if the store was there before, and is missing now
  void check() throws IOException {
    try {
      store.requirePresent();
    } catch (IOException missing) {
      if (wasFound.get() || marker.first() == urlHash) {
        throw missing;
      }
      return;
    }
    if (!wasFound.getAndSet(true)) { // first, so that a full disk fails only one round
      marker.write(urlHash);
    }
  }
}
