package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.env.Digests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `etcdctl cluster`, against a member without `--cluster-commands`.
class EmergencyCommandsTest {
  @AutoClose private static Etcdctl tool = new Etcdctl(Kvorum.start());

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "restore,                                          give one of",
    "restore --revision 2 --time 2026-03-01T14:30:00Z, give one of",
    "restore --history h --snapshot s.db,              give one of",
    "restore --revision 0,                             must be at least 1",
    "restore --time 14:30,                             --time needs a date",
    "restore --revision 2,                             needs --self-heal and --cluster-commands",
    "recover,                                          needs --self-heal and --cluster-commands",
    "switchover --voters a,                            needs --self-heal and --cluster-commands"
  })
  void aRefusalNamesItsCause(String words, String cause) {
    Outcome refused = tool.run("cluster " + words + " --yes");
    assertThat(refused.err()).contains(cause);
    assertThat(refused.status()).isEqualTo(cause.contains("--self-heal") ? ExitStatus.ERROR : ExitStatus.BAD_ARGUMENTS);
  }

  @Test
  void aSnapshotIsSentInPartsWithoutItsChecksumAndADamagedOneIsRefused() throws Exception {
    byte[] database = new byte[1 << 19];
    byte[] sha256 = Digests.sha256().digest(database);
    Path file = Files.write(directory.resolve("s.db"), database);
    String name = file.toString();
    assertThatThrownBy(() -> SnapshotSource.read(name, false)).hasMessageContaining("--skip-hash-check");
    SnapshotSource source = SnapshotSource.read(name, true);
    Files.write(file, sha256, StandardOpenOption.APPEND);
    assertThat(SnapshotSource.read(name, false)).isEqualTo(source);
    assertThat(source.sha256().array()).isEqualTo(sha256);
    int first = source.partAt(0).length;
    assertThat(source.partAt(first)).hasSize(database.length - first);

    Files.write(file, new byte[512 + sha256.length]);
    assertThatThrownBy(() -> SnapshotSource.read(name, false)).hasMessageContaining("is damaged");
    assertThatThrownBy(() -> source.partAt(first)).isInstanceOf(ToolException.class);
    assertThatThrownBy(() -> SnapshotSource.read(name + "x", true)).hasMessageContaining("no such file");
  }
}
