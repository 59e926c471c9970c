package dev.kvorum.server.metrics;

import com.sun.management.GcInfo;
import dev.kvorum.env.Processors;
import dev.kvorum.member.metrics.MetricsRegistry;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.DoubleSupplier;

/// What the operating system and the JVM know of this process: `process_*`, `os_fd_*`, and those `go_*` names whose
/// meaning a JVM can give. All are asked at each scrape; what cannot be read shows as 0.
public final class ProcessMetrics {
  private static final long CLOCK_TICKS_PER_SECOND = 100;
  private static final double MILLIS_PER_SECOND = 1_000;
  private static final Path PROC = Path.of("/proc/self");
  private static final String CPU_SECONDS = "process_cpu_seconds_total";
  private static final String UNLIMITED = "unlimited";
  private static final double UNLIMITED_BYTES = 1.8446744073709552e19;

  private final MetricsRegistry registry;

  private ProcessMetrics(MetricsRegistry registry) {
    this.registry = registry;
  }

  /// Does nothing if `registry` has these metrics already.
  public static void addTo(MetricsRegistry registry) {
    if (registry.families().stream().anyMatch(family -> family.name().equals(CPU_SECONDS))) {
      return;
    }
    ProcessMetrics metrics = new ProcessMetrics(registry);
    metrics.process();
    metrics.files();
    metrics.network();
    metrics.runtime();
    metrics.collections();
    metrics.withoutCounterpart();
  }

  /// Descriptors this process has open.
  public static long openFiles() {
    long count = 0;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(PROC.resolve("fd"))) {
      for (Path ignored : files) {
        count++;
      }
    } catch (IOException | DirectoryIteratorException unknown) {
      return 0;
    }
    return count;
  }

  /// Descriptors this process may have open; 0 on other systems than Linux.
  public static long maxFiles() {
    return (long) limit("Max open files", Long.MAX_VALUE);
  }

  private void process() {
    registry
        .counter(CPU_SECONDS, "Seconds of CPU used, by user and system.")
        .readFrom(() -> (stat(13) + stat(14)) / CLOCK_TICKS_PER_SECOND);
    gauge("process_virtual_memory_bytes", "Bytes of address space.", () -> stat(22));
    gauge("process_virtual_memory_max_bytes", "Bytes of address space allowed.",
        () -> limit("Max address space", UNLIMITED_BYTES));
    gauge("process_resident_memory_bytes", "Bytes of resident memory.", ProcessMetrics::residentBytes);
    double started = ManagementFactory.getRuntimeMXBean().getStartTime() / 1000.0;
    gauge("process_start_time_seconds", "When the process started, in Unix seconds.", () -> started);
  }

  private void files() {
    gauge("process_open_fds", "File descriptors open.", ProcessMetrics::openFiles);
    gauge("process_max_fds", "File descriptors allowed.", ProcessMetrics::maxFiles);
    gauge("os_fd_used", "File descriptors open.", ProcessMetrics::openFiles);
    gauge("os_fd_limit", "File descriptors allowed.", ProcessMetrics::maxFiles);
  }

  private void network() {
    registry
        .counter("process_network_receive_bytes_total", "Bytes received in this network namespace.")
        .readFrom(() -> networkBytes("InOctets"));
    registry
        .counter("process_network_transmit_bytes_total", "Bytes sent in this network namespace.")
        .readFrom(() -> networkBytes("OutOctets"));
  }

  private void runtime() {
    registry.gauges("go_info", "1 for the runtime; the label has the Java version.", "version")
        .labels("java" + Runtime.version()).set(1);
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    gauge("go_goroutines", "Threads of the JVM; virtual ones not counted.", threads::getThreadCount);
    gauge("go_threads", "Threads of the operating system.", () -> stat(19));
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    gauge("go_memstats_alloc_bytes", "Bytes of heap in use.", () -> memory.getHeapMemoryUsage().getUsed());
    gauge("go_memstats_heap_alloc_bytes", "Bytes of heap in use.", () -> memory.getHeapMemoryUsage().getUsed());
    gauge("go_memstats_heap_inuse_bytes", "Bytes of heap in use.", () -> memory.getHeapMemoryUsage().getUsed());
    gauge("go_memstats_heap_sys_bytes", "Bytes of heap reserved from the system.",
        () -> memory.getHeapMemoryUsage().getCommitted());
    gauge("go_memstats_heap_idle_bytes", "Bytes of heap reserved and free.",
        () -> memory.getHeapMemoryUsage().getCommitted() - memory.getHeapMemoryUsage().getUsed());
    gauge("go_memstats_sys_bytes", "Bytes reserved from the system, heap and other.",
        () -> memory.getHeapMemoryUsage().getCommitted() + memory.getNonHeapMemoryUsage().getCommitted());
    gauge("go_memstats_other_sys_bytes", "Bytes reserved from the system for code and classes.",
        () -> memory.getNonHeapMemoryUsage().getCommitted());
    registry
        .counter("go_memstats_alloc_bytes_total", "Bytes of heap allocated since the start.")
        .readFrom(ProcessMetrics::allocatedBytes);
    gauge("go_sched_gomaxprocs_threads", "Processors that the thread pools are sized for.", Processors::usable);
    gauge("go_gc_gomemlimit_bytes", "Bytes the heap may grow to.", () -> Runtime.getRuntime().maxMemory());
  }

  private static double allocatedBytes() {
    return ManagementFactory.getThreadMXBean() instanceof com.sun.management.ThreadMXBean threads
        ? threads.getTotalThreadAllocatedBytes()
        : 0;
  }

  private void collections() {
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    registry
        .summary("go_gc_duration_seconds", "Pauses for garbage collection.")
        .readFrom(
            () -> collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionCount).sum(),
            () -> collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum() / MILLIS_PER_SECOND);
    gauge("go_memstats_last_gc_time_seconds", "When the last garbage collection ended, in Unix seconds.",
        () -> collectors.stream().mapToDouble(ProcessMetrics::lastEnd).max().orElse(0));
    gauge("go_memstats_next_gc_bytes", "Bytes of heap reserved from the system, which are used up before the next"
        + " collection of all of it.", () -> ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getCommitted());
  }

  private static double lastEnd(GarbageCollectorMXBean collector) {
    boolean known = collector instanceof com.sun.management.GarbageCollectorMXBean;
    GcInfo last = known ? ((com.sun.management.GarbageCollectorMXBean) collector).getLastGcInfo() : null;
    long started = ManagementFactory.getRuntimeMXBean().getStartTime();
    return last == null ? 0 : (started + last.getEndTime()) / MILLIS_PER_SECOND;
  }

  /// Names that dashboards for Go programs ask for, and that a JVM has nothing for.
  private void withoutCounterpart() {
    String help = "Always 0: a JVM has no such figure.";
    for (String name : List.of("frees_total", "mallocs_total")) {
      registry.counter("go_memstats_" + name, help);
    }
    for (String name :
        List.of(
            "buck_hash_sys_bytes", "gc_sys_bytes", "heap_objects", "heap_released_bytes", "mcache_inuse_bytes",
            "mcache_sys_bytes", "mspan_inuse_bytes", "mspan_sys_bytes", "stack_inuse_bytes", "stack_sys_bytes")) {
      registry.gauge("go_memstats_" + name, help);
    }
    registry.gauge("go_gc_gogc_percent", help);
  }

  private void gauge(String name, String help, DoubleSupplier source) {
    registry.gauge(name, help).readFrom(source);
  }

  /// A column of `/proc/self/stat`, counted from 0 as in proc(5) less one.
  private static double stat(int column) {
    String text = read("stat");
    int nameEnd = text.lastIndexOf(')');
    if (nameEnd < 0) {
      return 0;
    }
    String[] columns = text.substring(nameEnd + 2).split(" ");
    int index = column - 2;
    return index < columns.length ? Double.parseDouble(columns[index]) : 0;
  }

  private static double residentBytes() {
    for (String line : read("status").split("\n")) {
      if (line.startsWith("VmRSS:")) {
        return Double.parseDouble(line.replaceAll("[^0-9]", "")) * 1024;
      }
    }
    return 0;
  }

  private static double limit(String name, double unlimited) {
    for (String line : read("limits").split("\n")) {
      if (line.startsWith(name)) {
        String soft = line.substring(name.length()).strip().split("\\s+")[0];
        return soft.equals(UNLIMITED) ? unlimited : Double.parseDouble(soft);
      }
    }
    return 0;
  }

  /// `/proc/self/net/netstat` has a line of names above a line of values.
  private static double networkBytes(String name) {
    String[] lines = read("net/netstat").split("\n");
    for (int i = 0; i + 1 < lines.length; i += 2) {
      if (lines[i].startsWith("IpExt:")) {
        String[] names = lines[i].split(" ");
        String[] values = lines[i + 1].split(" ");
        for (int column = 0; column < Math.min(names.length, values.length); column++) {
          if (names[column].equals(name)) {
            return Double.parseDouble(values[column]);
          }
        }
      }
    }
    return 0;
  }

  private static String read(String file) {
    try {
      return Files.readString(PROC.resolve(file), StandardCharsets.ISO_8859_1);
    } catch (IOException notLinux) {
      return "";
    }
  }
}
