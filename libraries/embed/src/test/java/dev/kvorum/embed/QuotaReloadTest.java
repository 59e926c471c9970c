package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.NotDoneException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The member reads its quota file once a second on the manual clock.
class QuotaReloadTest {
  @TempDir Path directory;
  @AutoClose private Kvorum kvorum;
  private Path file;

  private static String keysMax(int keys) {
    return "quotas:\n- prefix: /a/\n  keys: " + keys + "\n";
  }

  /// The layout in which the kubelet mounts a ConfigMap.
  @BeforeEach
  void start() throws IOException {
    file = Files.createSymbolicLink(directory.resolve("quotas.yaml"), Path.of("..data/quotas.yaml"));
    mount("..1", keysMax(1));
    kvorum = Kvorum.builder().manualClock().flag("quota-file", file.toString()).start();
    kvorum.client().keys().put("/a/1", "");
  }

  private void mount(String version, String text) throws IOException {
    Files.writeString(Files.createDirectory(directory.resolve(version)).resolve("quotas.yaml"), text);
    Path link = Files.createSymbolicLink(directory.resolve("..data_tmp"), Path.of(version));
    Files.move(link, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
  }

  private void pass(int seconds) {
    kvorum.clock().advance(Duration.ofSeconds(seconds));
  }

  private void assertLimit(String limit) {
    assertThatThrownBy(() -> kvorum.client().keys().put("/a/more", ""))
        .isInstanceOf(NotDoneException.class)
        .hasMessageContaining("quota exceeded: prefix \"/a/\" is limited to " + limit);
  }

  @Test
  void aReplacedLinkChangesTheQuotasWithinTwoSeconds() throws IOException {
    assertLimit("1 key");
    mount("..2", keysMax(2));
    pass(2);
    kvorum.client().keys().put("/a/2", "");
    assertLimit("2 keys");
    mount("..3", "quotas: []");
    pass(2);
    kvorum.client().keys().put("/a/3", "");
  }

  @Test
  void theOldQuotasStayWhileTheFileIsEmptyBadOrMissing() throws IOException {
    for (String text : List.of("", "quotas:\n", "quotas:\n- prefix: /a/\n  keys: many\n")) {
      Files.writeString(file, text);
      pass(5);
      assertLimit("1 key");
    }
    Files.delete(file);
    pass(5);
    assertLimit("1 key");
    Files.writeString(file, keysMax(0));
    pass(2);
    assertLimit("0 keys");
  }

  @Test
  void aValidBeginningOfAFileThatIsBeingWrittenDoesNotCount() throws IOException {
    Files.writeString(file, "quotas:\n- {prefix: /b/, keys: 1}\n");
    pass(1);
    assertLimit("1 key");
    Files.writeString(file, "- {prefix: /a/, keys: 0}\n", StandardOpenOption.APPEND);
    pass(2);
    assertLimit("0 keys");
  }

  @Test
  void aRestartedMemberCountsTheStoredKeysAndNeedsAValidFile() throws IOException {
    EmbeddedMember member = kvorum.members().getFirst();
    member.kill();
    member.restart();
    assertLimit("1 key");
    member.stop();
    Files.writeString(file, "");
    assertThatThrownBy(member::restart).hasStackTraceContaining("line 1: the file is empty");
  }
}
