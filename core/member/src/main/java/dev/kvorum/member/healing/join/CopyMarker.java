package dev.kvorum.member.healing.join;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;

/// Tells a data directory from a copy of it, by a file whose name holds its own creation time.
final class CopyMarker {
  private final Disk disk;
  private final NumberMarker marker;

  CopyMarker(Disk disk, MemberConfig config) {
    this.disk = disk;
    this.marker = new NumberMarker(disk, config.memberDir(), "created-");
  }

  boolean isCopy() throws IOException {
    OptionalLong created = marker.read();
    return created.isPresent() && disk.createdNanos(marker.file(created.getAsLong())) != created.getAsLong();
  }

  void markOriginal() throws IOException {
    if (marker.read().isEmpty() || isCopy()) {
      marker.clear();
      Path temporary = marker.directory().resolve("created.tmp");
      try (DiskFile file = disk.open(temporary, Disk.OpenMode.CREATE)) {
        file.sync();
      }
      disk.rename(temporary, marker.file(disk.createdNanos(temporary)));
      disk.syncDirectory(marker.directory());
    }
  }
}
