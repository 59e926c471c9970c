package dev.kvorum.bench.large;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bench.CommandLines;
import dev.kvorum.rig.Conditions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeTest {
  @TempDir Path directory;

  @Test
  void thePauseLogCountsPausesButNoConcurrentWork() throws IOException {
    Path file = directory.resolve("gc.log");
    PauseLog log = new PauseLog(file);
    assertThat(log.next()).isEqualTo(PauseLog.Pauses.NONE);
    Files.writeString(
        file,
        """
        [1.0s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 12M->5M(19M) 5.651ms
        [1.0s][info][safepoint] Safepoint "G1CollectForAllocation", At safepoint: 5700000 ns, Total: 9000000 ns
        [2.0s][info][gc] GC(1) Pause Remark 20M->20M(40M) 1.000ms
        [2.1s][info][gc] GC(1) Concurrent Mark Cycle 900.000ms
        """);
    assertThat(log.next()).isEqualTo(new PauseLog.Pauses(2, 5.651, 9));
    Files.writeString(file, "[3.0s][info][gc] GC(2) Pause Full 9M->5M(19M) 2.000ms\n", StandardOpenOption.APPEND);
    assertThat(log.next()).isEqualTo(new PauseLog.Pauses(1, 2, 0));
  }

  @Test
  void anElectionALongPauseAnEmptyLogOrAnExitFailsTheRound() throws IOException {
    PauseLog.Pauses brief = new PauseLog.Pauses(1, 200, 200);
    PausesRound.check(0, brief, true);
    assertThatThrownBy(() -> PausesRound.check(1, brief, true)).hasMessage("the term rose by 1");
    assertThatThrownBy(() -> PausesRound.check(0, brief, false)).hasMessage("a member has exited");
    assertThatThrownBy(() -> PausesRound.check(0, PauseLog.Pauses.NONE, true)).hasMessageContaining("no pause");
    assertThatThrownBy(() -> PausesRound.check(0, new PauseLog.Pauses(1, 201, 0), true)).hasMessageContaining("201");
  }

  @Test
  void aRowRefusesTheOptionsOfAnother() {
    assertThat(CommandLines.parse(Large.class, "pauses").leases()).isEqualTo(100_000);
    assertThatThrownBy(() -> CommandLines.parse(Large.class, "restart --rate 5"))
        .hasMessage("not understood: --rate 5");
  }

  @Test
  void aMillionKeysDoEverythingTenMillionOnlyStartAndRead() {
    assertThat(million("million").parts()).containsExactly(Million.Part.START, Million.Part.READS, Million.Part.DURING);
    assertThat(million("million --keys 10000000").parts()).containsExactly(Million.Part.START, Million.Part.READS);
    assertThat(million("million --keys 10000000 --parts start").parts()).containsExactly(Million.Part.START);
    assertThatThrownBy(() -> million("million --parts begin")).hasMessageContaining("not begin");
  }

  private static Million million(String line) {
    return CommandLines.parse(Million.class, line);
  }

  @Test
  void memoryIsAConditionOfTheRig() {
    Large restart = CommandLines.parse(Large.class, "restart --memory 512 --rtt 40");
    assertThat(restart.sides().conditions()).isEqualTo(Conditions.NONE.withMemory(512).withRtt(40));
  }
}
