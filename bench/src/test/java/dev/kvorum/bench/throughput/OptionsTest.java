package dev.kvorum.bench.throughput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bench.CommandLines;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Sides.Side;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OptionsTest {
  private static Rows parse(String line) {
    return CommandLines.parse(Rows.class, line);
  }

  @Test
  void clientsAreSpreadOverAHundredConnections() {
    Rows rows = parse("put --clients 1000 --against /bin/sh");
    assertThat(rows.sides().measured())
        .containsExactly(new Side("ours", Path.of("/repo/bin/etcd")), new Side("other", Path.of("/bin/sh")));
    assertThat(rows.rows()).extracting(Row::name).containsExactly("put 100x10");
  }

  @Test
  void oneSideMayBeLeftOut() {
    assertThat(parse("put --only ours --against /bin/sh").sides().measured()).allMatch(Side::isOurs);
    assertThat(parse("put --only other --against /bin/sh").sides().measured()).noneMatch(Side::isOurs);
  }

  @Test
  void aProgramThatIsNotThereIsNamedBeforeAnythingStarts() {
    for (String line : new String[] {"million --against /nonexistent/etcd", "million --ours /nonexistent/etcd"}) {
      assertThatThrownBy(() -> CommandLines.parse(Command.class, line))
          .hasMessage("no program is at /nonexistent/etcd");
    }
    assertThat(parse("put --only ours --against /nonexistent/etcd").sides().measured()).allMatch(Side::isOurs);
  }

  @Test
  void allMeansEveryRow() {
    assertThat(parse("all").rows())
        .extracting(Row::name)
        .containsExactly(
            "put 1x1",
            "put 100x10",
            "txn 100x10",
            "range 100x10 linearizable, fresh",
            "range 100x10 linearizable, after puts",
            "range 100x10 serializable, fresh",
            "range 100x10 serializable, after puts",
            "watch 100x1",
            "lease-keepalive 100x1");
  }

  @Test
  void severalWorkloadsRunInOneCommand() {
    assertThat(parse("put,txn,watch").rows())
        .extracting(Row::name)
        .containsExactly("put 1x1", "put 100x10", "txn 100x10", "watch 100x1");
    assertThatThrownBy(() -> parse("put,ranges")).hasMessageEndingWith("not ranges");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "puts",
        "put --only other",
        "put --only mine",
        "put --against /nonexistent/etcd",
        "put --against /",
        "put --ours /nonexistent/etcd",
        "put --rounds",
        "put --rounds x",
        "put --rounds 0",
        "put --conns 20000",
        "put --value-size 4",
        "put --verbose",
        "put --with ssl",
        "put --with tls --members 3"
      })
  void whatIsNotUnderstoodIsRefused(String line) {
    assertThatThrownBy(() -> parse(line)).isInstanceOf(IllegalArgumentException.class);
  }
}
