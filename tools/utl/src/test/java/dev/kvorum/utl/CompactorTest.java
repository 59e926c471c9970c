package dev.kvorum.utl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Disks;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactorTest {
  @TempDir
  private Path data;

  private Path db() {
    return data.resolve("member/snap/db");
  }

  @BeforeEach
  void putOneKeyAtTheRevisionsTwoToEleven() throws Exception {
    Files.createDirectories(data.resolve("member/snap"));
    try (StateMachine machine = StateMachine.open(Disks.preferLinux(), db(), StateOptions.defaults())) {
      for (int i = 1; i <= 10; i++) {
        machine.applier().apply(i, 1, RequestHeader.of(i), SavedDb.put("key", "value" + i));
      }
      machine.keys().committed(machine.backend().write(machine.backend().take()));
    }
  }

  @Test
  void itCompactsAtTheGivenRevisionOrAtTheNewest() throws Exception {
    assertThat(Run.of("compact", "--data-dir", data, "--rev", "5").out()).contains("revision 5, and removed 3 ");
    assertThat(Run.of("compact", "--data-dir", data).out()).contains("revision 11, and removed 6 ", "--rev 11");
    assertThat(Run.of("hashkv", db(), "-w=json").out()).contains("\"hashRevision\":11,\"compactRevision\":11");
  }

  @Test
  void aRevisionOutsideTheHistoryIsRefused() throws Exception {
    assertThat(Run.of("compact", "--data-dir", data, "--rev", "5").status()).isZero();
    assertThat(Run.of("compact", "--data-dir", data, "--rev", "4").err()).contains("has been compacted");
    assertThat(Run.of("compact", "--data-dir", data, "--rev", "12").err()).contains("future revision");
    assertThat(Run.of("compact", "--data-dir", data, "--rev=-1").err()).contains("must not be negative");
  }
}
