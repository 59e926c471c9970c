package dev.kvorum.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.cli.Input;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.Terminal;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.testing.Ports;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Without a server, each command ends, logs the cause, and keeps etcd's last line.
class NoServerTest {
  private static final String REFUSED = "connection refused";

  private final String endpoint = "127.0.0.1:" + Ports.reserve();

  @Test
  void eachCommandEndsAndNamesTheCause(@TempDir Path directory) throws Exception {
    Map<String, Integer> statuses = new LinkedHashMap<>();
    List.of("get a", "get a --stream", "put a b", "txn", "user list", "user get a", "role list", "move-leader 1",
            "member list", "check perf", "check datascale", "endpoint hashkv", "lock a", "elect a b", "elect -l a",
            "make-mirror " + endpoint)
        .forEach(line -> statuses.put(line, 1));
    List.of("watch a", "lease keep-alive 1", "lease keep-alive --once 1", "lease list", "lease timetolive 1",
            "get a --user a:b")
        .forEach(line -> statuses.put(line, 2));
    statuses.put("snapshot save " + directory.resolve("s.db"), 5);

    Map<String, Future<Outcome>> outcomes = new LinkedHashMap<>();
    statuses.keySet().forEach(line -> outcomes.put(line, start(line)));
    for (Map.Entry<String, Future<Outcome>> each : outcomes.entrySet()) {
      Outcome outcome = each.getValue().get(60, TimeUnit.SECONDS);
      assertThat(outcome.err()).as(each.getKey()).contains(REFUSED).endsWith("\nError: context deadline exceeded\n");
      assertThat(outcome.status()).as(each.getKey()).isEqualTo(statuses.get(each.getKey()));
    }
    assertThat(directory).isEmptyDirectory();
  }

  private Future<Outcome> start(String line) {
    FutureTask<Outcome> task =
        new FutureTask<>(
            () -> {
              Outcome outcome = run(line, 100);
              // on a slow machine the first attempt to connect needs a longer timeout
              for (int millis = 400; outcome.err().contains("still connecting") && millis < 20_000; millis *= 4) {
                outcome = run(line, millis);
              }
              return outcome;
            });
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private Outcome run(String line, int timeoutMillis) {
    List<String> words = new ArrayList<>();
    words.addAll(List.of("--endpoints=" + endpoint, "--dial-timeout=1ms", "--command-timeout=" + timeoutMillis + "ms"));
    words.addAll(List.of(line.split(" ")));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Input in = new Input(new ByteArrayInputStream("\n\n\n".getBytes(UTF_8)));
    int status = Main.program().run(words, new Terminal(in, new Output(out), new Output(err), Map.of()));
    return new Outcome(status, out.toString(UTF_8), err.toString(UTF_8));
  }
}
