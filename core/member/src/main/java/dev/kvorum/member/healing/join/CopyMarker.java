package dev.kvorum.member.healing.join;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Loop;
import dev.kvorum.member.bootstrap.NumberMarker;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells a data directory from a copy of it, by a file whose name holds its own creation time.
///
/// The file is replaced regularly. A backup that is written over the directory then has to create its own file again.
public final class CopyMarker {
  /// In the member directory itself, a slow backup could list the file long before it reads it, and so miss it.
  static final String DIRECTORY = "created-at";

  private static final Logger LOG = LoggerFactory.getLogger(CopyMarker.class);
  private static final long RENEW_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Disk disk;
  private final NumberMarker marker;

  public CopyMarker(Disk disk, MemberConfig config) {
    this.disk = disk;
    this.marker = new NumberMarker(disk, config.memberDir().resolve(DIRECTORY), "");
  }

  boolean isCopy() throws IOException {
    for (long created : marker.read()) {
      if (disk.createdNanos(marker.file(created)) != created) {
        return true;
      }
    }
    return false;
  }

  void markOriginal() throws IOException {
    disk.createDirectories(marker.directory());
    renew();
    disk.syncNames(marker.directory());
  }

  private void renew() throws IOException {
    Path temporary = marker.directory().resolve("next.tmp");
    try (DiskFile file = disk.open(temporary, Disk.OpenMode.CREATE)) {
      file.sync();
    }
    long created = disk.createdNanos(temporary);
    disk.rename(temporary, marker.file(created));
    for (long older : marker.read()) {
      if (older != created) {
        disk.delete(marker.file(older));
      }
    }
    disk.syncDirectory(marker.directory());
  }

  /// @param loop may wait for the disk
  public void renewRegularly(Loop loop) {
    loop.schedule(
        RENEW_NANOS,
        () -> {
          try {
            renew();
          } catch (IOException e) {
            LOG.atWarn().addKeyValue("error", e.toString()).log("failed to renew the mark of the data directory");
          }
          renewRegularly(loop);
        });
  }
}
