package dev.kvorum.utl;

import dev.kvorum.api.EtcdException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Disk;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.keys.OfflineCompaction;
import java.io.IOException;

/// `compact`: removes the revisions that a compaction removes, from the database of a stopped member.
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
      revision = asked == 0 ? OfflineCompaction.newestRevision(backend) : asked;
      deleted = OfflineCompaction.run(backend, revision, Runtime.getRuntime().maxMemory() / HEAP_PARTS);
    } catch (EtcdException e) {
      throw new ToolException(ExitStatus.ERROR, "cannot compact at revision " + revision + ": " + e.getMessage());
    }
    call.out().line("Compacted at revision " + revision + ", and removed " + deleted + " older revisions.");
    call.out().line("Compact each other member with --rev " + revision + " before any of them starts.");
  }
}
