package dev.kvorum.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// What Linux says about a process (proc(5)).
public final class ProcStat {
  /// USER_HZ, which is 100 wherever Linux runs a JVM.
  private static final double TICKS_PER_SECOND = 100;

  private static final int IDLE = 4;
  private static final int IO_WAIT = 5;
  private static final int STEAL = 8;
  private static final int UTIME = 11;
  private static final int CHILDREN_STIME = 14;

  private ProcStat() {}

  /// User and system time of the process and of its children that ended; resolution 10 ms. 0 when it is gone.
  public static double cpuSeconds(long pid) {
    String stat = read(pid + "/stat");
    if (stat.isEmpty()) {
      return 0;
    }
    // The second field is the name in brackets and may hold anything; count from behind it.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    long ticks = 0;
    for (int i = UTIME; i <= CHILDREN_STIME; i++) {
      ticks += Long.parseLong(fields[i]);
    }
    return ticks / TICKS_PER_SECOND;
  }

  public static double ownCpuSeconds() {
    return cpuSeconds(ProcessHandle.current().pid());
  }

  /// Time that all processors of the machine spent on anything, in seconds since it started.
  public static double machineBusySeconds() {
    String[] fields = read("stat").lines().findFirst().orElseThrow().split(" +");
    long ticks = 0;
    for (int i = 1; i <= STEAL; i++) {
      ticks += i == IDLE || i == IO_WAIT ? 0 : Long.parseLong(fields[i]);
    }
    return ticks / TICKS_PER_SECOND;
  }

  /// VmRSS. 0 when it is gone.
  public static long residentBytes(long pid) {
    return statusBytes(pid, "VmRSS:");
  }

  /// VmHWM. 0 when it is gone.
  public static long peakResidentBytes(long pid) {
    return statusBytes(pid, "VmHWM:");
  }

  /// RssAnon, what of VmRSS is no mapped file. 0 when it is gone.
  public static long anonymousBytes(long pid) {
    return statusBytes(pid, "RssAnon:");
  }

  private static long statusBytes(long pid, String name) {
    return number(pid + "/status", name) * 1024;
  }

  /// `write_bytes`, which counts a whole folio of the page cache for a small write. 0 when it is gone.
  public static long writtenBytes(long pid) {
    return number(pid + "/io", "write_bytes:");
  }

  private static long number(String file, String name) {
    Stream<String> lines = read(file).lines().filter(line -> line.startsWith(name));
    return lines.mapToLong(line -> Long.parseLong(line.replaceAll("\\D", ""))).sum();
  }

  /// Empty if the process is gone.
  private static String read(String file) {
    Path path = Path.of("/proc", file);
    try {
      return Files.readString(path);
    } catch (IOException e) {
      if (Files.exists(path)) {
        throw new UncheckedIOException(e);
      }
      return "";
    }
  }
}
