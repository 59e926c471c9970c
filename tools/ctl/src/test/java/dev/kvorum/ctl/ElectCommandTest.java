package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectCommandTest {
  @TempDir private Path directory;

  @Test
  void aLeaderFromBeforeACompactionIsShown() throws Exception {
    try (Etcdctl etcdctl = Etcdctl.start(directory)) {
      etcdctl.run("put chair/1 one");
      etcdctl.run("put other 1");
      assertThat(etcdctl.run("compaction 3").status()).isZero();
      Shown out = new Shown("chair/1\none\n");
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      Thread listener =
          new Thread(() -> etcdctl.run(InputStream.nullInputStream(), out, err, Map.of(), "elect", "-l", "chair"));
      listener.start();
      try {
        out.await();
      } finally {
        listener.interrupt();
        listener.join();
      }
    }
  }
}
