package dev.kvorum.backup.ship;

import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The empty file `member/backup-stamp-<time>-<address>`, which shows that a data directory was copied or has moved.
/// Its name holds its own creation time, which a copy does not keep, and a hash of the advertised peer URLs.
record DirectoryStamp(Disk disk, MemberConfig config) {
  private static final String PREFIX = "backup-stamp-";

  enum State {
    ABSENT,
    COPIED,
    OTHER_ADDRESS,
    UNCHANGED
  }

  /// A crash can leave two files. Then both must fit.
  State read() throws IOException {
    List<String> names = names();
    for (String name : names) {
      if (!name.startsWith(nameWithTimeOf(file(name)))) {
        return State.COPIED;
      }
    }
    if (names.isEmpty()) {
      return State.ABSENT;
    }
    return names.stream().allMatch(name -> name.endsWith("-" + address())) ? State.UNCHANGED : State.OTHER_ADDRESS;
  }

  void write() throws IOException {
    List<String> older = names();
    Path temporary = file("backup-stamp.tmp");
    disk.delete(temporary);
    try (DiskFile stamp = disk.open(temporary, Disk.OpenMode.CREATE_NEW)) {
      stamp.sync();
    }
    String name = nameWithTimeOf(temporary) + address();
    disk.rename(temporary, file(name));
    for (String each : older) {
      if (!each.equals(name)) {
        disk.delete(file(each));
      }
    }
    disk.syncDirectory(config.memberDir());
  }

  private List<String> names() throws IOException {
    return disk.list(config.memberDir()).stream().filter(name -> name.startsWith(PREFIX)).toList();
  }

  private String nameWithTimeOf(Path stamp) throws IOException {
    return PREFIX + Long.toHexString(disk.createdNanos(stamp)) + "-";
  }

  private String address() {
    return Long.toHexString(MemberIds.ofBootstrap(config.advertised().peer().stream().sorted().toList(), ""));
  }

  private Path file(String name) {
    return config.memberDir().resolve(name);
  }
}
