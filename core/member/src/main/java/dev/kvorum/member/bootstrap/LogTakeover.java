package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Disk;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.StateMachine;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalOpening;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens an existing WAL for writing, after checking that it belongs to the database and can be applied to it.
///
/// @param start the snapshot after which the entries are read
record LogTakeover(Disk disk, MemberConfig config, StateMachine machine, WalSnapshot start) {
  private static final Logger LOG = LoggerFactory.getLogger(LogTakeover.class);

  Wal.Opened withAllData() throws IOException {
    return open(start.index());
  }

  /// Needs less memory: the requests that the database has applied come as empty entries.
  Wal.Opened withoutAppliedData() throws IOException {
    return open(machine.backend().committedIndex());
  }

  private Wal.Opened open(long withoutDataTo) throws IOException {
    long applied = machine.backend().committedIndex();
    DbBesideLog db = new DbBesideLog(config.dbFile(), applied, machine.membership().view());
    try (WalOpening found = WalOpening.find(disk, config.walDir(), start, withoutDataTo, config.log().wal())) {
      db.requireOneMember(config.walDir(), start, found);
      new LogToReplay(config.walDir(), found.entries(), applied).requireReadable();
      Wal.Opened log = found.takeOver();
      if (log.brokenCopy() != null) {
        LOG.atInfo()
            .addKeyValue("path", log.brokenCopy().toString())
            .addKeyValue("offset", found.endOffset())
            .log(found.isTorn() ? "repaired WAL" : "cut off what lay behind the end of the WAL, keeping a copy");
      }
      return log;
    }
  }
}
