package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.embed.Kvorum;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ElectCommandTest {
  @Test
  void aLeaderFromBeforeACompactionIsShown() throws Exception {
    try (Etcdctl etcdctl = new Etcdctl(Kvorum.start())) {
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
