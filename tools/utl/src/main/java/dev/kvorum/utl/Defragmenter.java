package dev.kvorum.utl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Disk;
import dev.kvorum.state.backend.Backend;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `defrag`: copies a member's database without its free pages, and has the copy take its place.
final class Defragmenter {
  private static final Logger LOG = LoggerFactory.getLogger(Defragmenter.class);

  private Defragmenter() {}

  static void run(Disk disk, Invocation call) throws ToolException, InterruptedException {
    try {
      Database database = Database.ofDirectory(call);
      try (Progress _ = Progress.show(call.terminal(), () -> "defragmenting " + database.file())) {
        defragment(disk, database);
      }
    } catch (IOException e) {
      throw new ToolException(
          ExitStatus.ERROR,
          "Failed to defragment etcd data[" + call.text("data-dir") + "] (" + Etcdutl.textOf(e) + ")");
    }
  }

  private static void defragment(Disk disk, Database database) throws IOException, InterruptedException {
    try (Backend backend = database.openInDirectory(disk)) {
      long before = backend.size().bytes();
      LOG.atInfo()
          .addKeyValue("path", database.file().toString())
          .addKeyValue("current-db-size-bytes", before)
          .addKeyValue("current-db-size", ByteSize.text(before))
          .log("defragmenting");
      backend.committed(backend.defragment());
      long after = backend.size().bytes();
      LOG.atInfo()
          .addKeyValue("path", database.file().toString())
          .addKeyValue("current-db-size-bytes-diff", after - before)
          .addKeyValue("current-db-size-bytes", after)
          .addKeyValue("current-db-size", ByteSize.text(after))
          .log("finished defragmenting directory");
    }
  }
}
