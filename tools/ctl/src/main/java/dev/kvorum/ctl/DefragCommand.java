package dev.kvorum.ctl;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.GoDuration;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// `defrag`: has members give back the free space of their files, one after the other.
final class DefragCommand {
  private DefragCommand() {}

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    boolean hasFailed = false;
    try (Session cluster = Session.open(call)) {
      for (String endpoint : EndpointCommands.chosen(call, cluster)) {
        long startNanos = System.nanoTime();
        try (Session member = cluster.to(endpoint);
            Progress _ =
                Progress.show(call.terminal(), () -> "defragmenting " + endpoint + ", " + seconds(startNanos))) {
          member.ask("Maintenance/Defragment", new ProtoWriter(0));
          call.out().line("Finished defragmenting etcd member[" + endpoint + "]. took " + since(startNanos));
          call.out().flush();
        } catch (ToolException e) {
          if (e.status() == ExitStatus.BAD_CONNECTION) {
            throw e;
          }
          hasFailed = true;
          String took = since(startNanos);
          call.err()
              .line("Failed to defragment etcd member[" + endpoint + "]. took " + took + ". (" + e.text() + ")");
        }
      }
    }
    if (hasFailed) {
      throw new ToolException(ExitStatus.ERROR, "");
    }
  }

  private static String seconds(long startNanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s";
  }

  private static String since(long startNanos) {
    return GoDuration.format(System.nanoTime() - startNanos);
  }
}
