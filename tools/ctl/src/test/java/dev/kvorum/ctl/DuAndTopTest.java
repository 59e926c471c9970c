package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.env.NativeText;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// `interop/go/ctl` has the tests with etcd and with a terminal.
class DuAndTopTest {
  @AutoClose private final Etcdctl etcdctl = new Etcdctl(Kvorum.start());

  @BeforeEach
  void write() {
    for (String line : "/a/1 1,/a/2 22,/a/3 333,/b/x/1 old,/b/x/1 0123456789,/c gone".split(",", -1)) {
      output("put " + line);
    }
    output("del /c");
  }

  private String output(String line) {
    Outcome outcome = etcdctl.run(line);
    assertThat(outcome.err()).as(line).isEmpty();
    assertThat(outcome.status()).as(line).isZero();
    return outcome.out();
  }

  @Test
  void duListsTheLargestFirstAndEndsWithTheDatabase() {
    assertThat(output("du"))
        .startsWith(
            """
            KEYS  LIVE  HISTORY  NAME
               1  16 B      9 B  /b/
               3  18 B      0 B  /a/
               0   0 B      8 B  /c
               4  34 B     17 B  (in total)

            Database:\
            """);
    assertThat(output("du")).endsWith("A forecast needs 12 minutes of steady growth.\n");
    assertThat(output("du --sort keys")).containsSubsequence("/a/", "/b/");
    assertThat(output("du /b --depth 0")).contains("NAME\n   1  16 B      9 B  (in total)");
    assertThat(output("du --delimiter x")).contains(" /b/x\n", " /a/1\n");
    assertThat(output("du nothing")).contains("NAME\n   0   0 B      0 B  (in total)");
  }

  @Test
  void duSumsTheRestOfEachLevel() {
    assertThat(output("du --depth 2 --limit 1 --sort name"))
        .startsWith(
            """
            KEYS  LIVE  HISTORY  NAME
               3  18 B      0 B  /a/
               1   5 B      0 B    /a/1
               2  13 B      0 B    (the rest)
               1  16 B     17 B  (the rest)
               4  34 B     17 B  (in total)
            """);
    assertThat(output("du /a/ --limit 1 -w json"))
        .startsWith(
            """
            {"key":"L2Ev","is_prefix":true,"keys":3,"live_bytes":18,"history_bytes":0,"children":[\
            {"key":"L2EvMw==","is_prefix":false,"keys":1,"live_bytes":7,"history_bytes":0,"children":[]}],\
            "rest":{"keys":2,"live_bytes":11,"history_bytes":0},"database":{"bytes":\
            """);
  }

  @Test
  void duReadsOnAfterAPageThatEndsEarly() {
    for (int i = 1; i <= 4; i++) {
      output("put long/" + i + "k".repeat(300_000 + i) + " v");
    }
    assertThat(output("du long/ --sort name")).containsSubsequence("long/1", "long/2", "long/3", "long/4");
    assertThat(output("du long/ --limit 1")).containsSubsequence("long/4", "(the rest)");
  }

  @Test
  void topPrintsOnceWithoutATerminal() {
    assertThat(output("top"))
        .containsSubsequence("PREFIX", "/a/", "CLIENT", "127.0.0.1", "METHOD", "KV/Put", "SLOWEST", "KV/");
    assertThat(output("top --limit 1")).hasLineCount(13);
    assertThat(output("top -w json")).hasLineCount(1).contains("{\"name\":\"KV/Put\",\"writes\":6,", "\"slowest\":[{");
    assertThat(etcdctl.run("top --member 1").err()).contains("member not found");
  }

  @Test
  void keysCannotControlTheTerminal() {
    String key = "/\033[2J\r\n" + new String(new int[] {0x9b, 0x202e}, 0, 2) + NativeText.decode(new byte[] {-1});
    output("put " + key + "/k v");
    output("put /" + "k".repeat(100_000) + " v");
    for (String command : List.of("du", "top")) {
      assertThat(output(command))
          .contains("\"/\\x1b[2J\\r\\n\\u009b\\u202e\\xff/\"")
          .matches("[ -~\n]*")
          .hasSizeLessThan(5000);
    }
    assertThat(output("du --hex")).contains("\\x2f\\x61\\x2f\n");
  }

  @Test
  void badFlagsAreNamed() {
    for (String line :
        List.of(
            "du --depth -1", "du --limit 0", "du --sort size", "du --delimiter ::", "top --window 6m",
            "top --limit 101", "top --sort keys", "top --member x", "top --interval 0s")) {
      Outcome outcome = etcdctl.run(line);
      assertThat(outcome.err()).as(line).startsWith("Error: " + line.split(" ", -1)[1] + " must be");
      assertThat(outcome.status()).as(line).isEqualTo(ExitStatus.BAD_ARGUMENTS);
    }
    assertThat(etcdctl.run("du a b").err()).contains("at most one prefix");
    assertThat(etcdctl.run("top -w fields").err()).contains("not supported");
  }

  @Test
  void helpAndCompletionKnowTheCommands() {
    assertThat(output("help")).containsSubsequence("Inspection commands", "du", "top");
    assertThat(etcdctl.run("__complete du --sort k").out()).contains("keys");
    assertThat(etcdctl.run("di").err()).contains("\tdu\n");
    assertThat(etcdctl.run("k").err()).doesNotContain("Did you mean");
  }
}
