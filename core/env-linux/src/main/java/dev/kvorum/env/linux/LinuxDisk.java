package dev.kvorum.env.linux;

import dev.kvorum.env.DiskFile;
import dev.kvorum.env.LocalDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// The machine's file system, with the locks of Go programs, reserved blocks and mappings of any length.
public final class LinuxDisk extends LocalDisk {
  @Override
  public DiskFile open(Path file, OpenMode mode) throws IOException {
    boolean isNew = mode == OpenMode.CREATE_NEW || (mode == OpenMode.CREATE && !exists(file));
    DiskFile standIn = isNew ? null : standInIfMarked(file);
    if (standIn != null) {
      return standIn;
    }
    FileChannel channel = FileChannel.open(file, options(mode), FILE_MODE);
    if (isNew) {
      Posix.giveToOwnerOfDirectory(file);
    }
    return new LinuxFile(file, channel, mode != OpenMode.READ);
  }

  @Override
  protected void created(Path directory) throws IOException {
    Posix.giveToOwnerOfDirectory(directory);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
