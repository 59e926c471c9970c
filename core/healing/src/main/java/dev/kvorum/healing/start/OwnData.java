package dev.kvorum.healing.start;

import dev.kvorum.env.Disk;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.Founding;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;

/// The identity that is left in a data directory on which the member does not run.
record OwnData(Disk disk, MemberConfig config) {
  /// Undoes a first start that ended before its WAL had a term. The member offers the same ID again.
  void discardUnusedLog() throws IOException {
    long id = WalReading.read(disk, config.walDir(), WalSnapshot.EMPTY).metadata().nodeId();
    new MemberDirectory(disk, config).offeredId().write(id);
    for (String name : disk.list(config.walDir()).reversed()) {
      if (name.endsWith(".wal")) {
        disk.delete(config.walDir().resolve(name));
        disk.syncDirectory(config.walDir());
      }
    }
  }

  /// The cluster in which the WAL has received entries from a leader. 0 if there is none, or the WAL is unreadable.
  long usedClusterId() {
    try {
      WalSnapshot start = WalReading.findStart(disk, config.walDir()).snapshot();
      WalReading.Contents log = WalReading.read(disk, config.walDir(), start, Long.MAX_VALUE);
      long lastTerm = log.entries().isEmpty() ? start.term() : log.entries().getLast().term();
      return lastTerm > Founding.TERM ? log.metadata().clusterId() : 0;
    } catch (IOException unreadable) {
      return 0;
    }
  }
}
