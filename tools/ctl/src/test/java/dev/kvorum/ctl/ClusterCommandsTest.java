package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCommandsTest {
  @TempDir private static Path directory;

  @AutoClose private static Etcdctl tool = new Etcdctl(Kvorum.start());

  @Test
  void aMemberIsAddedNamedAndRemoved() {
    // in the order in which the server lists them
    List<String> urls = Stream.generate(() -> "http://127.0.0.1:" + Ports.reserve()).limit(2).sorted().toList();
    Outcome added = tool.run("member add n2 --learner --peer-urls " + String.join(",", urls));
    assertThat(added.err()).isEmpty();
    assertThat(added.out())
        .matches("(?s)Member [ 0-9a-f]{16} added as learner to cluster [ 0-9a-f]{16}\n\n.*")
        .contains("ETCD_NAME=\"n2\"\n", "n2=" + String.join(",n2=", urls))
        .endsWith("ETCD_INITIAL_CLUSTER_STATE=\"existing\"\n");
    String id = added.out().substring("Member ".length(), "Member ".length() + 16).strip();
    assertThat(tool.run("member list").out())
        .contains(id + ", unstarted, , " + String.join(",", urls) + ", , true\n");
    assertThat(tool.run("member list -w json --hex").out()).contains("{\"ID\":\"" + id + "\",\"peerURLs\":[");
    assertThat(tool.run("member remove " + id).out()).startsWith("Member ").contains(" removed from cluster ");
    assertThat(tool.run("member remove " + id).err()).isEqualTo("Error: etcdserver: member not found\n");
  }

  @Test
  void aSnapshotAppearsOnceItIsWhole() throws Exception {
    Path saved = directory.resolve("saved.db");
    assertThat(tool.run("snapshot save " + saved))
        .isEqualTo(new Outcome(0, "Snapshot saved at " + saved + "\nServer version 3.7.0\n", ""));
    assertThat(Files.size(saved) % 512).isEqualTo(32);
    try (var files = Files.list(directory)) {
      assertThat(files.map(file -> file.getFileName().toString())).containsExactly("saved.db");
    }
  }

  @Test
  void aSnapshotThatCannotBeWrittenSaysWhy() {
    Path nowhere = directory.resolve("nowhere/saved.db");
    assertThat(tool.run("snapshot save " + nowhere))
        .isEqualTo(
            new Outcome(
                ExitStatus.INTERRUPTED,
                "",
                "Error: could not open " + nowhere + ".part (open " + nowhere + ".part: no such file or directory)\n"));
  }

  @Test
  void whoDoesNotAnswerIsToldAndTheOthersAreShown() {
    String absent = "127.0.0.1:" + Ports.reserve();
    String line = "endpoint status --endpoints " + tool.endpoint() + "," + absent + " --command-timeout ";
    String tooShort = "endpoint " + tool.endpoint() + " (context deadline exceeded)";
    Outcome status = tool.run(line + "250ms");
    // on a slow machine the running member needs a longer timeout
    for (int seconds = 1; status.err().contains(tooShort) && seconds <= 16; seconds *= 4) {
      status = tool.run(line + seconds + "s");
    }
    assertThat(status.status()).isEqualTo(ExitStatus.ERROR);
    assertThat(status.out()).startsWith(tool.endpoint() + ", ").hasLineCount(1);
    assertThat(status.err())
        .hasLineCount(2)
        .startsWith("{\"level\":\"warn\"")
        .endsWith("\nFailed to get the status of endpoint " + absent + " (context deadline exceeded)\n");
  }

  @Test
  void theLeadGoesToNobodyWhoIsNotThere() {
    assertThat(tool.run("move-leader 1").err()).isEqualTo("Error: etcdserver: bad leader transferee\n");
  }

  @Test
  void badWordsAreRefusedBeforeAnybodyIsAsked() {
    for (List<String> each :
        List.of(
            List.of("member add", "member name not provided"),
            List.of("member add n http://x", "too many arguments, did you mean --peer-urls=http://x"),
            List.of("member add n", "member peer urls not provided"),
            List.of("member remove", "member ID is not provided"),
            List.of(
                "member remove x",
                "bad member ID arg (strconv.ParseUint: parsing \"x\": invalid syntax), expecting ID in Hex"),
            List.of("snapshot save", "snapshot save expects one argument <filename>"),
            List.of("downgrade enable", "TARGET_VERSION not provided"),
            List.of("alarm list x", "alarm list command accepts no arguments"),
            List.of("lock", "lock takes a lock name argument and an optional command to execute"),
            List.of("elect e", "no proposal argument but -l not set"),
            List.of("make-mirror", "make-mirror takes one destination argument"))) {
      Outcome shown = tool.run(each.get(0));
      assertThat(shown).isEqualTo(new Outcome(ExitStatus.BAD_ARGUMENTS, "", "Error: " + each.get(1) + "\n"));
    }
  }

  @Test
  void anUnknownWordFailsInKvorumsOwnCommandsAndNotInEtcds() {
    for (String line : List.of("cluster status", "cluster recover now", "doctor now", "top now", "du a b c")) {
      assertThat(tool.run(line).status()).as(line).isNotZero();
    }
    assertThat(tool.run("cluster recovery").err())
        .startsWith("Error: unknown command \"recovery\" for \"etcdctl cluster\"\n\nDid you mean this?\n\trecover\n");
    assertThat(tool.run("cluster").status()).isZero();
    assertThat(tool.run("member lsit").status()).isZero();
  }
}
