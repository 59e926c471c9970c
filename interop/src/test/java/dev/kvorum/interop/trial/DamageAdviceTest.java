package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Damages the files of a running only member, and follows the advice in its log.
@LongTier
class DamageAdviceTest {
  private static final Pattern ADVICE = Pattern.compile("damage_found.*\"next\":\"[^;]*; ([^\"]*)\"");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  private Node startAndFill(boolean selfHeal) {
    Node node = Node.alone(Program.underTest(), directory.resolve("m0"));
    node.addFlags(List.of("--scrub-bytes-per-second=1000000000", "--self-heal=" + selfHeal));
    node.serve();
    Etcdctl.run(node, "put account AMOUNT=1000");
    Etcdctl.run(node, "put last write");
    return node;
  }

  /// Returns the advice of the running member, which a restart must repeat.
  private static String damage(Node node, String file) throws IOException {
    Path path = node.data().resolve(file);
    String content = Files.readString(path, StandardCharsets.ISO_8859_1);
    try (RandomAccessFile out = new RandomAccessFile(path.toFile(), "rw")) {
      for (int at = content.indexOf("=1000"); at >= 0; at = content.indexOf("=1000", at + 1)) {
        out.seek(at + 1);
        out.write('9');
      }
    }
    Await.until("a finding", () -> !advice(node).isEmpty());
    String running = advice(node).getFirst();
    node.stop();
    node.start();
    Await.until("a finding at the start", () -> !advice(node).isEmpty());
    node.kill();
    assertThat(advice(node).getFirst()).isEqualTo(running).contains("the only member");
    return running;
  }

  private static List<String> advice(Node node) {
    return ADVICE.matcher(node.output()).results().map(line -> line.group(1)).toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theDatabaseReplacesADamagedLogWithoutALoss(boolean selfHeal) throws IOException {
    try (Node node = startAndFill(selfHeal)) {
      String advice = damage(node, "member/wal/0000000000000000-0000000000000000.wal");

      DoctorRun.shell(
          directory,
          "%s --data-dir=new --name=m0 --initial-cluster=m0=%s --initial-advertise-peer-urls=%2$s"
              .formatted(advice.split("`", 3)[1], node.peerUrl()));
      node.addFlags(List.of("--data-dir=" + directory.resolve("new")));
      node.start();
      node.awaitReady();
      assertThat(Etcdctl.run(node, "get a z")).contains("AMOUNT=1000", "write");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangedValueIsAcceptedWithoutTheTwoFiles(boolean selfHeal) throws IOException {
    try (Node node = startAndFill(selfHeal)) {
      Etcdctl.run(node, "defrag"); // commits the last write, so that no commit moves the value to another page
      assertThat(damage(node, "member/snap/db"))
          .endsWith("delete the files damaged and db-checksums in " + node.data().resolve("member"));

      Files.delete(node.data().resolve("member/damaged"));
      Files.delete(node.data().resolve("member/db-checksums"));
      node.start();
      node.awaitReady();
      assertThat(Etcdctl.run(node, "get a z")).contains("AMOUNT=9000", "write");
    }
  }
}
