package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tells a data directory from a copy of its files, by `member/created-at`.
///
/// That directory holds a *mark*: a file whose name is its own creation time, which a copy does not keep. In the member
/// directory itself, a slow backup could list that file long before it reads it, and so miss it.
///
/// Some file systems have no creation times. So the name of a second file holds the mark's inode number and change
/// time. A new mount can change the first, and `chown` changes the second. A copy changes both.
public record OriginalMark(Disk disk, MemberConfig config) {
  private static final Pattern INODE = Pattern.compile("inode-(\\p{XDigit}+)-(\\p{XDigit}+)-(\\p{XDigit}+)");

  private NumberMarker marks() {
    return new NumberMarker(disk, config.createdAtDir(), "");
  }

  /// False also if there is no evidence.
  boolean isCopy() throws IOException {
    for (long created : marks().read()) {
      try {
        Path mark = marks().file(created);
        if (disk.createdNanos(mark) != created || hasOtherInode(mark)) {
          return true;
        }
      } catch (NoSuchFileException renewed) {
        // by a member that still runs on this directory
      }
    }
    return false;
  }

  private boolean hasOtherInode(Path mark) throws IOException {
    for (String name : disk.list(config.createdAtDir())) {
      Matcher recorded = INODE.matcher(name);
      if (recorded.matches() && mark.endsWith(recorded.group(1))) {
        return !recorded.group(2).equals(Long.toHexString(disk.fileNumber(mark)))
            && !recorded.group(3).equals(Long.toHexString(disk.changedNanos(mark)));
      }
    }
    return false;
  }

  public void create() throws IOException {
    disk.createDirectories(config.createdAtDir());
    renew();
    disk.syncNames(config.createdAtDir());
  }

  /// Call it regularly. A backup that is written over the directory then has to create its own mark again.
  public void renew() throws IOException {
    Path directory = config.createdAtDir();
    Path temporary = directory.resolve("next.tmp");
    try (DiskFile file = disk.open(temporary, Disk.OpenMode.CREATE)) {
      file.sync();
    }
    List<String> older = disk.list(directory);
    long created = disk.createdNanos(temporary);
    Path mark = marks().file(created);
    if (disk.exists(mark)) {
      delete(older, temporary); // or a crash could leave the new mark with the inode of the old one
    }
    disk.rename(temporary, mark);
    long number = disk.fileNumber(mark);
    if (number != 0) {
      String name = "inode-%x-%x-%x".formatted(created, number, disk.changedNanos(mark));
      disk.open(directory.resolve(name), Disk.OpenMode.CREATE).close();
      older = older.stream().filter(other -> !other.equals(name)).toList();
    }
    delete(older, mark);
  }

  private void delete(List<String> names, Path kept) throws IOException {
    for (String name : names) {
      if (!kept.endsWith(name)) {
        disk.delete(kept.resolveSibling(name));
      }
    }
    disk.syncDirectory(config.createdAtDir());
  }
}
