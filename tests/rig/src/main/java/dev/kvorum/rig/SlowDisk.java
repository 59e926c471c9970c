package dev.kvorum.rig;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Delays the syncs of one member, whichever program it runs. Needs `python3`, and Linux 5.19 on x86-64 or ARM64.
public final class SlowDisk {
  private static final String SCRIPT = "slow-disk.py";

  private final Path script;
  private final Path delays;

  /// @param directory for two small files, and for no other disk
  public SlowDisk(Path directory) {
    script = directory.resolve(SCRIPT);
    delays = directory.resolve("sync-delays");
    try (InputStream source = Objects.requireNonNull(SlowDisk.class.getResourceAsStream(SCRIPT))) {
      Files.createDirectories(directory);
      Files.copy(source, script);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    delay(Duration.ZERO, Duration.ZERO);
  }

  /// The loopback host on which a member has this disk.
  public Host host() {
    return new Host(Host.LOOPBACK.address(), List.of("python3", "-IS", script.toString(), delays.toString()));
  }

  /// Sets how long a sync takes. This also applies to the syncs that are waiting.
  ///
  /// @param wal for the files of the WAL
  /// @param database for all other files
  public void delay(Duration wal, Duration database) {
    try {
      Path next = Files.writeString(Path.of(delays + ".next"), wal.toMillis() + " " + database.toMillis());
      Files.move(next, delays, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
