package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.embed.member.ShiftedMember;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

/// Checks that the heap, the metric series and the files do not grow from month to month.
///
/// Buffers and caches fill and empty, so each figure of a month is its lowest value on several days. The heap is that
/// of the JVM, by a class histogram, without the members' files and the objects of this package.
final class GrowthCheck {
  private static final Pattern ROW = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)");
  private static final String HEAP = "heap bytes";
  private static final String FILE_BYTES = "file bytes";
  private static final String FILES = "files";
  private static final String SERIES = "metric series";
  private static final String OBJECTS = "objects of ";
  /// The names of rarer classes would be a growth of their own.
  private static final int OBJECTS_MIN = 100;

  private final Cluster cluster;
  private final Map<String, Long> month = new HashMap<>();
  private final Map<String, Long> firstMonth = new HashMap<>();

  GrowthCheck(Cluster cluster) {
    this.cluster = cluster;
  }

  void sample() throws IOException, JMException {
    Map<String, Long> figures = new HashMap<>();
    for (ShiftedMember member : cluster.members()) {
      addFiles(member.disk(), member.node().member().config().dataDir(), figures);
    }
    for (ShiftedMember member : cluster.lasting()) {
      Stream<String> series = MetricsCheck.scrape(member).keySet().stream();
      figures.merge(SERIES, series.filter(name -> !name.matches("\\w+_(bucket|sum)\\b.*")).count(), Long::sum);
    }
    addHeap(figures);
    if (month.isEmpty()) {
      month.putAll(figures);
    }
    month.replaceAll((name, least) -> Math.min(least, figures.getOrDefault(name, 0L)));
  }

  private static void addFiles(Disk disk, Path path, Map<String, Long> figures) throws IOException {
    if (disk.isDirectory(path)) {
      for (String name : disk.list(path)) {
        addFiles(disk, path.resolve(name), figures);
      }
    } else {
      try (DiskFile file = disk.open(path, Disk.OpenMode.READ)) {
        figures.merge(FILES, 1L, Long::sum);
        figures.merge(FILE_BYTES, file.writtenSize(), Long::sum);
        figures.merge(HEAP, -file.writtenSize(), Long::sum);
      }
    }
  }

  private static void addHeap(Map<String, Long> figures) throws JMException {
    Object histogram =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"), "gcClassHistogram",
                new Object[] {new String[0]}, new String[] {String[].class.getName()});
    for (Matcher row = ROW.matcher(histogram.toString()); row.find(); ) {
      String name = row.group(3);
      long count = Long.parseLong(row.group(1));
      // Fillers are the dead objects that the collector has left in place.
      if (!name.startsWith(GrowthCheck.class.getPackageName()) && !name.contains("jdk.internal.vm.Filler")) {
        figures.merge(HEAP, Long.parseLong(row.group(2)), Long::sum);
        if (count >= OBJECTS_MIN) {
          figures.merge(OBJECTS + name, count, Long::sum);
        }
      }
    }
  }

  void endMonth() {
    Map<String, Long> totals = new TreeMap<>(month);
    totals.keySet().removeIf(name -> name.startsWith(OBJECTS));
    System.out.println("day " + cluster.agenda().now().toDays() + ": " + totals);
    if (firstMonth.isEmpty()) {
      firstMonth.putAll(month);
    }
    Map<String, Long> growth = new TreeMap<>();
    month.forEach((name, value) -> growth.put(name, value - firstMonth.getOrDefault(name, 0L)));
    month.clear();
    growth.entrySet().removeIf(each -> each.getValue() <= allowance(each.getKey()));
    assertThat(growth).as("the growth since the first month").isEmpty();
  }

  private static long allowance(String figure) {
    return switch (figure) {
      case HEAP -> 256 << 10;
      case FILE_BYTES -> 1 << 20; // a database grows in steps, to the size of its largest burst
      case OBJECTS + "dev.kvorum.healing.compare.StateHashes$Change" -> 3 * 4_096; // its limit, which takes longer
      case FILES -> 3;
      case SERIES -> 20; // a histogram counts as one; a label can have its first use in any month
      default -> 500;
    };
  }
}
