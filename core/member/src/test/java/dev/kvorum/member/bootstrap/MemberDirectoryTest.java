package dev.kvorum.member.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Disk;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.member.bootstrap.MemberDirectory.State;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.wal.Wal;
import dev.kvorum.wal.WalMetadata;
import dev.kvorum.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MemberDirectoryTest {
  private final MemoryDisk disk = new MemoryDisk();
  private final MemberConfig config = MemberConfig.of("m", Path.of("/data"));
  private final MemberDirectory directory = new MemberDirectory(disk, config);

  @Test
  void eachStateOutweighsTheOneBeforeIt() throws IOException {
    assertThat(directory.read()).isEqualTo(new State.Empty(0));
    directory.offeredId().write(0xab);
    assertThat(directory.read()).isEqualTo(new State.Empty(0xab));
    Wal.create(disk, config.walDir(), new WalMetadata(1, 2), new WalOptions(256 << 10, 64 << 10, true)).close();
    new OriginalMark(disk, config).create();
    assertThat(directory.read()).isEqualTo(new State.Original());
    disk.open(config.createdAtDir().resolve("123"), Disk.OpenMode.CREATE).close();
    assertThat(directory.read()).isEqualTo(new State.Copy());
    directory.markRestoreRefused();
    assertThat(directory.read()).isEqualTo(new State.Refused());
    directory.markDamaged("first");
    directory.markDamaged("second");
    assertThat(directory.read()).isEqualTo(new State.Damaged(true));
    assertThat(directory.recordedDamage()).hasMessage("/data/member/damaged records damage: first");
    disk.deleteTree(config.walDir());
    assertThat(directory.read()).isEqualTo(new State.Damaged(false));
  }

  /// Releases have written these files.
  @Test
  void theMarkersKeepTheirNames() throws IOException {
    directory.offeredId().write(0xab);
    directory.backupHistoryId().write(0xcd);
    new OriginalMark(disk, config).create();
    directory.markRestoreUnchecked();
    directory.markRestoreRefused();
    directory.markDamaged("a page");

    assertThat(disk.list(config.memberDir()))
        .containsExactlyInAnyOrder(
            "candidate-ab", "backup-history-cd", "created-at", "restore-unchecked", "restore-refused", "damaged");
  }
}
