package dev.kvorum.env.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Disks;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileStoreTest {
  private final Path root;
  private final ObjectStore store;

  FileStoreTest(@TempDir Path root) {
    this.root = root;
    this.store = new FileStore(Disks.ofThisMachine(), root);
  }

  @Test
  void aMissingDirectoryIsNoEmptyStore() throws IOException {
    store.requirePresent();
    ObjectStore unmounted = new FileStore(Disks.ofThisMachine(), root.resolve("volume/backup"));
    assertThatThrownBy(unmounted::requirePresent).hasMessageContaining("does not exist");
  }

  @Test
  void aWriteThatCannotCreateTheDirectorySaysThatItIsMissing() throws IOException {
    Path missing = Files.createFile(root.resolve("volume")).resolve("backup");
    assertThatThrownBy(() -> new FileStore(Disks.ofThisMachine(), missing).put("a/b", 1, out -> out.write(1)))
        .hasMessageContainingAll(missing + " does not exist", "mounted", "not a directory");
  }

  @Test
  void anObjectIsListedOnlyWhenItIsComplete() throws IOException {
    store.put(
        "a/b",
        1,
        out -> {
          out.write(200);
          assertThat(store.list("a/")).isEmpty();
        });

    assertThat(store.list("")).containsExactly(new ObjectStore.Item("a/", 0));
    assertThat(store.list("a/")).containsExactly(new ObjectStore.Item("b", 1));
    assertThat(store.list("absent/")).isEmpty();
    try (InputStream in = store.open("a/b")) {
      assertThat(List.of(in.read(), in.read())).containsExactly(200, -1);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "2770, 2770, 660", "775, 2770, 660", "2777, 2770, 660", "755, 700, 600", "1777, 700, 600"
  })
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the set-group-ID bit of Linux")
  void theGroupKeepsItsAccessOnlyInASharedDirectory(String volume, String directories, String files)
      throws IOException {
    Files.setAttribute(root, "unix:mode", Integer.parseInt(volume, 8));
    new FileStore(Disks.ofThisMachine(), root.resolve("store")).put("a/b", 1, out -> out.write(1));

    assertThat(List.of(mode("store"), mode("store/a"), mode("store/a/b")))
        .containsExactly(directories, directories, files);
  }

  private String mode(String name) throws IOException {
    return Integer.toOctalString((Integer) Files.getAttribute(root.resolve(name), "unix:mode") & 07777);
  }

  @Test
  void aFailedOrDiscardedUploadLeavesNothing() {
    ObjectStore.Content failing =
        out -> {
          throw new IOException("full");
        };

    assertThatThrownBy(() -> store.put("a/b", 1, failing)).hasMessage("full");
    assertThatThrownBy(() -> store.put("a/c", 1, out -> store.discardUploads("a/"))).isInstanceOf(IOException.class);
    assertThat(root.resolve("a")).isEmptyDirectory();
  }
}
