package dev.kvorum.env.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Disks;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileStoreTest {
  private final Path root;
  private final ObjectStore store;

  FileStoreTest(@TempDir Path root) {
    this.root = root;
    this.store = new FileStore(Disks.ofThisMachine(), root);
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
