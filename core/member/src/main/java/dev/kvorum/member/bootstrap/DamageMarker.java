package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.wal.Wal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// The file `member/damaged`, which keeps a finding of damage across restarts. It holds the finding as text.
public record DamageMarker(Disk disk, MemberConfig config) {
  private static final int TEXT_BYTES_MAX = 4096;

  public Path file() {
    return config.memberDir().resolve("damaged");
  }

  /// Keeps the text of an earlier finding.
  public void write(String finding) throws IOException {
    try (DiskFile marker = disk.open(file(), Disk.OpenMode.CREATE)) {
      disk.syncDirectory(config.memberDir()); // first, because a full disk may still take the name
      if (marker.size() == 0) {
        marker.write(StandardCharsets.UTF_8.encode(finding + "\n"), 0);
        marker.sync();
      }
    }
  }

  /// @throws DamagedDataException if the marker exists, unless the data that it was about has been removed
  void requireAbsent() throws IOException {
    if (!disk.exists(file())) {
      return;
    }
    if (!disk.exists(config.dbFile()) && !Wal.exists(disk, config.walDir())) {
      disk.delete(file());
      disk.syncDirectory(config.memberDir());
      return;
    }
    try (DiskFile marker = disk.open(file(), Disk.OpenMode.READ)) {
      ByteBuffer text = ByteBuffer.allocate((int) Math.min(marker.size(), TEXT_BYTES_MAX));
      marker.readFully(text, 0);
      throw new DamagedDataException(
          file() + " records damage: " + new String(text.array(), StandardCharsets.UTF_8).trim());
    }
  }

  /// What an operator can do.
  public String remedy() {
    return "replace this member, which --self-heal does if the other members are healthy, or restore a backup."
        + " To accept changed values instead, stop the member and delete the files damaged and db-checksums in "
        + config.memberDir();
  }
}
