package dev.kvorum.member.bootstrap;

import dev.kvorum.env.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A number that is stored in the name of an empty file, so that a crash cannot leave half of it.
public record NumberMarker(Disk disk, Path directory, String prefix) {
  /// 0 if there is none.
  public long first() throws IOException {
    return read().stream().findFirst().orElse(0L);
  }

  /// Usually one number or none.
  List<Long> read() throws IOException {
    return names().stream().map(name -> Long.parseUnsignedLong(name.substring(prefix.length()), 16)).toList();
  }

  Path file(long number) {
    return directory.resolve(prefix + Long.toHexString(number));
  }

  /// A crash does not lose the number if it is stored already.
  public void write(long number) throws IOException {
    if (!read().equals(List.of(number))) {
      clear();
    }
    disk.createDirectories(directory);
    disk.open(file(number), Disk.OpenMode.CREATE).close();
    disk.syncNames(file(number));
  }

  public void clear() throws IOException {
    for (String name : names()) {
      disk.delete(directory.resolve(name));
      disk.syncDirectory(directory);
    }
  }

  private List<String> names() throws IOException {
    return disk.isDirectory(directory)
        ? disk.list(directory).stream().filter(name -> name.matches(prefix + "[0-9a-f]{1,16}")).toList()
        : List.of();
  }
}
