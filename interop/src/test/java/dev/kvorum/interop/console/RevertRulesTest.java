package dev.kvorum.interop.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Delete;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.rig.Commands;
import dev.kvorum.testing.CiTier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// One table of cases for `etcdctl revert` and for the console's Undo, which must do the same.
///
/// A history is a list of transactions with `;` between them. `a=1` is a put, `a=1@` one with the case's lease, `-a` a
/// deletion, and `revoke` ends the lease. The transactions between `[` and `]` are undone; without `]`, all later ones.
@CiTier
class RevertRulesTest {
  private static final String UNDO_IN_CONSOLE =
      """
      const [prefix, to, through, dropsLostLeases] = arguments;
      return Promise.all([import('./history/revert-plan.js'), import('./client/writes.js')])
        .then(async ([{ planRevert }, { writeInBatches }]) => {
          const plan = await planRevert({ prefix, to, through: through || undefined, dropsLostLeases }, () => true);
          return plan.skips.length + (await writeInBatches(plan.writes)).length;
        });
      """;

  @TempDir static Path directory;
  @AutoClose private static ConsoleServer server;
  private static int prefixes;

  /// @param through empty for all later changes
  private record Played(String prefix, long lease, String to, String through) {}

  @BeforeAll
  static void start() {
    server = new ConsoleServer(directory, "--unsafe-no-fsync", "--max-txn-ops=3");
    server.open("");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          put, creation and deletion  | a=1 b=1; [; a=2 -b c=1; ]          | false | a=1 b=1         | 0
          later writes are kept       | a=1 b=1; [; a=2 b=2; ]; b=3 c=1    | false | a=1 b=3 c=1     | 1
          a later deletion is kept    | a=1; [; a=2; ]; -a                 | false | ''              | 1
          rewritten with equal value  | a=1; [; a=2; ]; a=2                | false | a=2             | 1
          already reverted            | a=1; [; a=2; ]; a=1                | false | a=1             | 0
          the change changed nothing  | a=1; [; a=1; ]; a=2                | false | a=2             | 0
          created and deleted again   | b=1; [; a=1; -a; ]; a=2            | false | a=2 b=1         | 0
          all later changes           | a=1; [; a=2; -a; b=1; a=3          | false | a=1             | 0
          above the member's limit    | a=1 b=1; [; -a -b; c=1 d=1 e=1; ]  | false | a=1 b=1         | 0
          a lease returns or goes     | a=1@ b=1; [; a=1 b=1@; ]           | false | a=1@ b=1        | 0
          the lease is gone           | a=1@ b=1; [; a=2 b=2; ]; revoke    | false | a=2 b=1         | 1
          restored without its lease  | a=1@ b=1@; [; revoke; b=1          | true  | a=1 b=1         | 0
          """)
  void bothUndoTheSame(String name, String history, boolean dropsLostLeases, String result, long skipped)
      throws Exception {
    Played first = play(history);
    assertThat(revertWithEtcdctl(first, dropsLostLeases)).as("skipped by etcdctl").isEqualTo(skipped);
    assertThat(contents(first)).as("after etcdctl").isEqualTo(result);

    Played second = play(history);
    assertThat(server.browser.run(UNDO_IN_CONSOLE, second.prefix(), second.to(), second.through(), dropsLostLeases))
        .as("skipped by the console")
        .isEqualTo(skipped);
    assertThat(contents(second)).as("after the console").isEqualTo(result);
  }

  private static Played play(String history) {
    String prefix = "/" + prefixes++ + "/";
    long lease = server.etcd.leases().grant(Duration.ofHours(1)).id();
    String to = "";
    String through = "";
    for (String step : history.split("; ", -1)) {
      switch (step) {
        case "[" -> to = revision();
        case "]" -> through = revision();
        case "revoke" -> server.etcd.leases().revoke(lease);
        default -> server.etcd.keys().run(transaction(step, prefix, lease));
      }
    }
    return new Played(prefix, lease, to, through);
  }

  private static String revision() {
    return Long.toString(server.etcd.keys().get(KeyRange.of("/")).revision());
  }

  private static Txn transaction(String step, String prefix, long lease) {
    List<Operation<?>> writes = new ArrayList<>();
    for (String write : step.split(" ", -1)) {
      writes.add(
          write.startsWith("-")
              ? Delete.of(KeyRange.of(prefix + write.substring(1)))
              : Put.of(prefix + write.charAt(0), write.substring(2, 3)).lease(write.endsWith("@") ? lease : 0));
    }
    return new Txn(List.of(), writes, List.of());
  }

  /// @return the number of skipped keys
  private static long revertWithEtcdctl(Played played, boolean dropsLostLeases) throws Exception {
    String through = played.through().isEmpty() ? "now" : played.through();
    List<String> words =
        new ArrayList<>(server.etcdctl("revert", played.prefix(), "--yes", "--to", played.to(), "--through", through));
    if (dropsLostLeases) {
      words.add("--replace-lease=0");
    }
    Process process = Commands.builder(words).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    MatchResult result =
        Pattern.compile("Reverted .*, skipped (\\d+)").matcher(output).results().findFirst()
            .orElseThrow(() -> new AssertionError(output));
    return Long.parseLong(result.group(1));
  }

  private static String contents(Played played) {
    return server.etcd.keys().get(KeyRange.prefix(played.prefix())).keyValues().stream()
        .map(found -> found.key().text().substring(played.prefix().length()) + "=" + found.text()
            + (found.lease() == played.lease() ? "@" : ""))
        .collect(Collectors.joining(" "));
  }
}
