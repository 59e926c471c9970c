package dev.kvorum.healing.compare;

import dev.kvorum.api.healingpb.Copy;
import dev.kvorum.env.Disk;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The databases that this member has received from a leader, and that independent data has not confirmed yet. Each is
/// the name of an empty file in `member/unconfirmed`. Thread-safe.
final class Copies {
  private static final Logger LOG = LoggerFactory.getLogger(Copies.class);
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{1,15})-([0-9a-f]{1,15})");

  private final Disk disk;
  private final Path directory;
  private final Set<Received> received = ConcurrentHashMap.newKeySet();

  /// @param index of the snapshot
  /// @param checkedRevision see [Copy]
  record Received(long index, long checkedRevision) {
    private String name() {
      return "%x-%x".formatted(index, checkedRevision);
    }
  }

  Copies(Disk disk, MemberConfig config) {
    this.disk = disk;
    this.directory = config.memberDir().resolve("unconfirmed");
    try {
      for (String name : disk.isDirectory(directory) ? disk.list(directory) : List.<String>of()) {
        Matcher parts = NAME.matcher(name);
        if (parts.matches()) {
          received.add(new Received(Long.parseLong(parts.group(1), 16), Long.parseLong(parts.group(2), 16)));
        }
      }
    } catch (IOException unknown) {
      received.add(new Received(0, 0));
    }
  }

  /// Call it before the database is used. It waits for the disk.
  void add(Received database) throws IOException {
    disk.createDirectories(directory);
    disk.open(directory.resolve(database.name()), Disk.OpenMode.CREATE).close();
    disk.syncNames(directory.resolve(database.name()));
    received.add(database);
  }

  /// Those that can be part of the state at `appliedIndex`.
  List<Received> upTo(long appliedIndex) {
    return received.stream().filter(database -> database.index() <= appliedIndex).toList();
  }

  /// Null if the member's data is an independent witness.
  @Nullable Copy status() {
    OptionalLong checked = received.stream().mapToLong(Received::checkedRevision).min();
    return checked.isEmpty() ? null : Copy.newBuilder().setCheckedRevision(checked.getAsLong()).build();
  }

  /// A file that stays only causes another comparison after the next start.
  void confirm(List<Received> databases, Executor diskLoop) {
    databases.forEach(received::remove);
    diskLoop.execute(
        () -> {
          try {
            for (Received database : databases) {
              disk.delete(directory.resolve(database.name()));
            }
          } catch (IOException e) {
            LOG.atWarn().addKeyValue("error", e.toString()).log("failed to record that the data is confirmed");
          }
        });
  }
}
