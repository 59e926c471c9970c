package dev.kvorum.member.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.PortableDisk;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OriginalMarkTest {
  @TempDir Path root;

  /// A file system without creation times.
  private static final class TimelessDisk extends PortableDisk {
    private final boolean tellsLastWrite;
    long mount;

    TimelessDisk(boolean tellsLastWrite) {
      this.tellsLastWrite = tellsLastWrite;
    }

    @Override
    public long createdNanos(Path file) throws IOException {
      return tellsLastWrite ? Files.getLastModifiedTime(file).to(TimeUnit.NANOSECONDS) : 0;
    }

    @Override
    public long fileNumber(Path file) throws IOException {
      return super.fileNumber(file) + mount;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutCreationTimesACopyStillShowsAndANewMountOrOwnerDoesNot(boolean tellsLastWrite) throws IOException {
    TimelessDisk disk = new TimelessDisk(tellsLastWrite);
    OriginalMark original = new OriginalMark(disk, MemberConfig.of("m", root.resolve("original")));
    original.create();
    original.renew();
    Path directory = original.config().createdAtDir();
    assertThat(disk.list(directory)).hasSize(2);
    assertThat(original.isCopy()).isFalse();

    disk.mount = 1_000;
    assertThat(original.isCopy()).isFalse();
    disk.mount = 0;

    Path mark = directory.resolve(disk.list(directory).getFirst());
    long changed = disk.changedNanos(mark);
    while (disk.changedNanos(mark) == changed) {
      Files.setOwner(mark, Files.getOwner(mark)); // until the kernel's coarse clock has moved
    }
    assertThat(original.isCopy()).isFalse();

    OriginalMark copy = new OriginalMark(disk, MemberConfig.of("m", root.resolve("copy")));
    Path copied = Files.createDirectories(copy.config().createdAtDir());
    for (String name : disk.list(directory)) {
      Files.copy(directory.resolve(name), copied.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
    }
    assertThat(copy.isCopy()).isTrue();
    copy.renew();
    assertThat(copy.isCopy()).isFalse();
  }
}
