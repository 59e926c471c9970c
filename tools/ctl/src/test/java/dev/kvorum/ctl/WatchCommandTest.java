package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class WatchCommandTest {
  @AutoClose private static Etcdctl etcdctl = new Etcdctl(Kvorum.start());

  private static String watch(String until, String... words) throws InterruptedException {
    Shown out = new Shown(until);
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Thread watch =
        new Thread(() -> etcdctl.run(InputStream.nullInputStream(), out, err, Map.of(), words), "watch");
    watch.start();
    try {
      return out.await();
    } finally {
      watch.interrupt();
      watch.join();
    }
  }

  @Test
  void showsEachChangeFromARevisionOn() throws InterruptedException {
    String first = revision(etcdctl.run("put w/a 1 -w fields"));
    etcdctl.run("put w/a 2");
    etcdctl.run("del w/a");
    String last = "DELETE\nw/a\n2\nw/a\n\n";
    assertThat(watch(last, "watch", "w/", "--prefix", "--rev", first, "--prev-kv").replace("\n", ";"))
        .isEqualTo("PUT;w/a;1;PUT;w/a;1;w/a;2;DELETE;w/a;2;w/a;;");
  }

  /// That of an answer's header.
  private static String revision(Outcome fields) {
    return fields.out().replaceAll("(?s).*\"Revision\" : (\\d+).*", "$1");
  }

  @Test
  void saysWhyThereIsNothingToWatch() {
    etcdctl.run("put old 1");
    etcdctl.run("put old 2");
    String revision = revision(etcdctl.run("get old -w fields"));
    assertThat(etcdctl.run("compaction " + revision).out()).isEqualTo("compacted revision " + revision + "\n");
    assertThat(etcdctl.run("watch old --rev 1"))
        .isEqualTo(
            new Outcome(
                5,
                "",
                """
                watch was canceled (etcdserver: mvcc: required revision has been compacted)
                Error: watch is canceled by the server
                """));
    assertThat(etcdctl.run("watch").err()).isEqualTo("Error: bad number of arguments\n");
    assertThat(etcdctl.run("watch a --").err())
        .isEqualTo("Error: bad number of arguments (found separator --, but no commands)\n");
    assertThat(etcdctl.run("", Map.of("ETCDCTL_WATCH_KEY", "k"), "watch", "a").err())
        .isEqualTo("Error: bad number of arguments (found conflicting environment key)\n");
  }
}
