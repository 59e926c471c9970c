package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.Await;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LockCommandTest {
  @AutoClose private static Etcdctl tool = new Etcdctl(Kvorum.start());

  @Test
  void theStatusIsThatOfTheCommand() {
    assertThat(tool.run("lock m true")).isEqualTo(new Outcome(0, "", ""));
    assertThat(tool.run("lock m false")).isEqualTo(new Outcome(ExitStatus.ERROR, "", "Error: exit status 1\n"));
    assertThat(tool.run("lock m no-such-command").err())
        .isEqualTo("Error: exec: \"no-such-command\": executable file not found in $PATH\n");
  }

  @Test
  void whoIsInterruptedLetsTheNextOneIn() throws Exception {
    Shown key = new Shown("\n\n");
    Running first = Running.start("lock n", key);
    key.await(); // the server has it before the command knows that it holds the lock
    awaitKeys("n/", 1);
    Running second = Running.start("lock n");
    awaitKeys("n/", 2);
    first.thread().interrupt();
    Outcome shown = first.shown().get(30, TimeUnit.SECONDS);
    assertThat(shown.status()).isZero();
    assertThat(shown.out()).matches("n/[0-9a-f]+\n\n");
    awaitKeys("n/", 1);
    second.thread().interrupt();
    second.shown().get(30, TimeUnit.SECONDS);
    awaitKeys("n/", 0);
    assertThat(tool.run("lease list").out()).isEqualTo("found 0 leases\n");
  }

  @Test
  void aMirrorFollowsUntilItIsInterrupted() throws Exception {
    tool.run("put from/1 one");
    Running mirror = Running.start("make-mirror --prefix from/ --dest-prefix to/ " + tool.endpoint());
    awaitKeys("to/", 1);
    tool.run("put from/2 two");
    awaitKeys("to/", 2);
    tool.run("del from/ --prefix");
    awaitKeys("to/", 0);
    mirror.thread().interrupt();
    assertThat(mirror.shown().get(30, TimeUnit.SECONDS)).isEqualTo(new Outcome(1, "", "Error: context canceled\n"));
  }

  /// A command line that goes on beside the test.
  private record Running(Thread thread, CompletableFuture<Outcome> shown) {
    static Running start(String line) {
      return start(line, new ByteArrayOutputStream());
    }

    static Running start(String line, ByteArrayOutputStream out) {
      CompletableFuture<Outcome> shown = new CompletableFuture<>();
      Thread thread = new Thread(() -> shown.complete(tool.runInto(out, "", Map.of(), line.split(" "))), line);
      thread.start();
      return new Running(thread, shown);
    }
  }

  /// Asks until there are so many keys under a prefix.
  private static void awaitKeys(String prefix, int keys) {
    String count = "get " + prefix + " --prefix --count-only -w fields";
    Await.until(keys + " keys under " + prefix, () -> tool.run(count).out().contains("\"Count\" : " + keys + "\n"));
  }
}
