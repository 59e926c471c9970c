package dev.kvorum.interop.trial;

import dev.kvorum.rig.Node;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// What an [Endurance] run measures of each member, and how much of it is noise.
enum Figure {
  HEAP("heap after collection, MB", 2),
  NATIVE_MEMORY("native memory, MB", 8),
  THREADS("threads", 2),
  DESCRIPTORS("descriptors", 5),
  MAPPINGS("mappings", 20),
  /// A histogram counts as one. Some appear at their first use, such as one for each type of request that fails.
  SERIES("metric series", 20),
  /// The WAL comes and goes in segments of 64 MB.
  DATA("data directory, MB", 70),
  /// The store of the whole cluster. A snapshot has about 20 MB.
  BACKUP("backup, MB", 40),
  /// Two logs are rotated at 1 MB.
  LOG("log and audit log, MB", 2);

  /// A heap with compressed references lies below this address, and all other memory above it.
  private static final long HEAP_END = 32L << 30;

  private static final Pattern MAPPING = Pattern.compile("(?ms)^(\\p{XDigit}+)-.*?^Anonymous: +(\\d+) kB");
  private static final Pattern HEAP_TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");
  private static final Pattern COMMENT_OR_HISTOGRAM_DETAIL = Pattern.compile("^#|^\\w+_(bucket|sum)[{ ]");

  final String title;
  final double tolerance;

  Figure(String title, double tolerance) {
    this.title = title;
    this.tolerance = tolerance;
  }

  /// Also saves the member's class histogram and metrics beside its log. They show what has grown.
  static Map<Figure, Double> measure(EnduranceCluster members, Node node, int round) throws IOException {
    Path process = Path.of("/proc/" + node.pid());
    URI heap = URI.create(node.clientUrl() + "/debug/pprof/heap");
    String histogram = members.send(HttpRequest.newBuilder(heap).header("Authorization", node.token()));
    Files.writeString(node.log().resolveSibling("heap-" + round), histogram);
    Map<Figure, Double> values = new EnumMap<>(Figure.class);
    values.put(HEAP, Long.parseLong(HEAP_TOTAL.matcher(histogram).results().findAny().orElseThrow().group(1)) / 1e6);
    List<MatchResult> mappings = MAPPING.matcher(Files.readString(process.resolve("smaps"))).results().toList();
    values.put(
        NATIVE_MEMORY,
        mappings.stream()
            .filter(mapping -> Long.compareUnsigned(Long.parseUnsignedLong(mapping.group(1), 16), HEAP_END) >= 0)
            .mapToDouble(mapping -> Long.parseLong(mapping.group(2)) * 1024 / 1e6)
            .sum());
    values.put(THREADS, entries(process.resolve("task")));
    values.put(DESCRIPTORS, entries(process.resolve("fd")));
    values.put(MAPPINGS, (double) mappings.size());
    String metrics = members.diagnostics(node, "/metrics");
    Files.writeString(node.log().resolveSibling("metrics-" + round), metrics);
    values.put(SERIES, (double) metrics.lines().filter(COMMENT_OR_HISTOGRAM_DETAIL.asPredicate().negate()).count());
    values.put(DATA, bytes(node.data().toFile()) / 1e6);
    values.put(BACKUP, bytes(members.store().root().toFile()) / 1e6);
    values.put(LOG, bytes(EnduranceCluster.logs(node).toFile()) / 1e6);
    return values;
  }

  private static double entries(Path directory) {
    return Objects.requireNonNull(directory.toFile().list()).length;
  }

  /// Files may disappear meanwhile.
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Stream.of(children).mapToLong(Figure::bytes).sum();
  }
}
