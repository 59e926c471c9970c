package dev.kvorum.utl;

import dev.kvorum.api.EtcdException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Disk;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.keys.OfflineCompaction;
import dev.kvorum.state.membership.Membership;
import dev.kvorum.state.request.Request;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/// `compact`: removes the revisions that a compaction removes, from the database of a stopped member.
///
/// A transaction that reads a compacted revision fails, and writes nothing. So all members must be compacted alike, and
/// not above a revision that a transaction in the log has yet to read.
final class Compactor {
  private static final int HEAP_PARTS = 3;

  private Compactor() {}

  static void run(Disk disk, Invocation call) throws IOException, ToolException, InterruptedException {
    long asked = call.number("rev");
    if (asked < 0) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "--rev must not be negative");
    }
    Database database = Database.ofDirectory(call);
    long revision = asked;
    long deleted;
    try (Backend backend = database.openInDirectory(disk);
        Progress _ = Progress.show(call.terminal(), () -> "compacting " + database.file())) {
      long highest = Math.min(OfflineCompaction.newestRevision(backend), oldestUnappliedRead(disk, call, backend));
      if (asked == 0 && Membership.load(backend).view().members().size() > 1) {
        throw new ToolException(
            ExitStatus.ERROR,
            "this member can be compacted up to revision " + highest + ". Stop all members, run this command for each,"
                + " and then pass the lowest of their revisions as --rev for each");
      }
      if (asked > highest) {
        throw new ToolException(ExitStatus.ERROR, "this member can be compacted only up to revision " + highest);
      }
      revision = asked == 0 ? highest : asked;
      deleted = OfflineCompaction.run(backend, revision, Runtime.getRuntime().maxMemory() / HEAP_PARTS);
    } catch (EtcdException e) {
      throw new ToolException(ExitStatus.ERROR, "cannot compact at revision " + revision + ": " + e.getMessage());
    }
    call.out().line("Compacted at revision " + revision + ", and removed " + deleted + " older revisions.");
  }

  private static long oldestUnappliedRead(Disk disk, Invocation call, Backend backend) throws IOException {
    String named = call.text("wal-dir");
    Path directory = named.isEmpty() ? Database.directory(call).resolve("member").resolve("wal") : Database.path(named);
    if (!Wal.exists(disk, directory)) {
      throw new IOException("there is no log in " + directory + "; name its directory with --wal-dir");
    }
    WalSnapshot start = WalReading.findStart(disk, directory).snapshot();
    long applied = backend.committedIndex();
    long oldest = Long.MAX_VALUE;
    for (Entry entry : WalReading.read(disk, directory, start, applied).entries()) {
      if (entry.index() > applied
          && entry.type() == EntryType.NORMAL
          && !entry.data().isEmpty()
          && RequestCodec.decode(entry.data().array()).request() instanceof Request.Txn txn) {
        oldest = Math.min(oldest, oldestRead(txn));
      }
    }
    return oldest;
  }

  private static long oldestRead(Request.Op op) {
    if (op instanceof Request.Txn txn) {
      return Stream.concat(txn.success().stream(), txn.failure().stream())
          .mapToLong(Compactor::oldestRead)
          .min()
          .orElse(Long.MAX_VALUE);
    }
    return op instanceof Request.Range range && range.revision() > 0 ? range.revision() : Long.MAX_VALUE;
  }
}
