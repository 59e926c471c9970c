package dev.kvorum.embed.settings;

import dev.kvorum.env.Disk;
import dev.kvorum.env.Disks;
import dev.kvorum.env.FailureReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A single member has etcd's layout in the data directory, and each of several members has it in a subdirectory. With
/// another number of members, a start would ignore the existing data or mix two clusters.
public final class DirectoryLayout {
  private static final String SINGLE = "member";

  private DirectoryLayout() {}

  /// Creates all subdirectories before any member starts, so that a start that fails halfway can be repeated.
  ///
  /// @throws IOException if `dataDir` holds the data of other members than `plans`, or cannot be used
  public static void prepare(Path dataDir, List<MemberPlan> plans) throws IOException {
    Disk disk;
    try {
      disk = Disks.durable();
    } catch (UnsupportedOperationException e) {
      throw new IOException(e.getMessage(), e);
    }
    check(dataDir, plans);
    for (MemberPlan plan : plans.size() == 1 ? List.<MemberPlan>of() : plans) {
      Path directory = plan.config().dataDir();
      try {
        disk.createDirectories(directory);
      } catch (IOException e) {
        throw new IOException("cannot access data directory: mkdir " + directory + ": " + FailureReason.of(e), e);
      }
    }
  }

  private static void check(Path dataDir, List<MemberPlan> plans) throws IOException {
    if (!Files.isDirectory(dataDir)) {
      return;
    }
    Set<String> expected =
        plans.size() == 1 ? Set.of(SINGLE) : plans.stream().map(MemberPlan::name).collect(Collectors.toSet());
    Set<String> found;
    try (Stream<Path> entries = Files.list(dataDir)) {
      found =
          entries.filter(DirectoryLayout::holdsMember)
              .map(entry -> entry.getFileName().toString())
              .collect(Collectors.toCollection(TreeSet::new));
    }
    if (!found.isEmpty() && !found.equals(expected)) {
      throw new IOException(
          "data directory " + dataDir + " belongs to another cluster, or has lost a member's data: it holds "
              + found + ", and members("
              + plans.size() + ") needs " + new TreeSet<>(expected));
    }
  }

  private static boolean holdsMember(Path entry) {
    String name = entry.getFileName().toString();
    return name.equals(SINGLE) || name.matches(ClusterSettings.MEMBER_PREFIX + "[0-9]+");
  }
}
