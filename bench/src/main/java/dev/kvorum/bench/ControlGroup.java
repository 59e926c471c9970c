package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// A cgroup that limits one server, in the version of cgroups that this machine has.
record ControlGroup(Path directory) implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  static final boolean IS_VERSION_2 = Files.exists(ROOT.resolve("cgroup.controllers"));

  /// The default of Docker and Kubernetes.
  private static final long CPU_PERIOD_MICROS = 100_000;

  private static final int REMOVE_ATTEMPTS_MAX = 40;
  private static final long REMOVE_PAUSE_NANOS = 50_000_000;

  /// @param label becomes part of the group's name
  /// @param limits the contents of the controller's files, by their names
  static ControlGroup create(String controller, String label, Map<String, String> limits) throws IOException {
    Path parent = IS_VERSION_2 ? ROOT : ROOT.resolve(controller);
    ControlGroup group =
        new ControlGroup(parent.resolve("kvorum-bench-" + ProcessHandle.current().pid() + "-" + label));
    try {
      if (IS_VERSION_2) {
        new ControlGroup(ROOT).set("cgroup.subtree_control", "+" + controller);
      }
      Files.createDirectory(group.directory);
      for (Map.Entry<String, String> limit : limits.entrySet()) {
        group.set(limit.getKey(), limit.getValue());
      }
      return group;
    } catch (IOException e) {
      group.close();
      throw new IOException(
          "cannot create a %s cgroup, which needs root and a writable %s: %s".formatted(controller, parent, e), e);
    }
  }

  /// The files that give a group the time of `cpus` processors.
  static Map<String, String> cpuQuota(double cpus, boolean isVersion2) {
    String quota = Long.toString(Math.round(cpus * CPU_PERIOD_MICROS));
    return isVersion2
        ? Map.of("cpu.max", quota + " " + CPU_PERIOD_MICROS)
        : Map.of("cpu.cfs_quota_us", quota, "cpu.cfs_period_us", Long.toString(CPU_PERIOD_MICROS));
  }

  /// Never creates the file: outside of a control group's file system that would seem to work.
  void set(String file, String value) throws IOException {
    Files.writeString(directory.resolve(file), value, StandardOpenOption.WRITE);
  }

  /// What the server's command line begins with: a shell that enters the group and becomes the server.
  List<String> commandPrefix() {
    return List.of("/bin/sh", "-c", "echo $$ >\"$0\"/cgroup.procs && exec \"$@\"", directory.toString());
  }

  /// Removes the group; its processes must have ended. Twice is harmless.
  @Override
  public void close() {
    for (int attempt = 1; ; attempt++) { // the kernel takes a moment to forget a process
      try {
        Files.deleteIfExists(directory);
        return;
      } catch (IOException e) {
        if (attempt == REMOVE_ATTEMPTS_MAX) {
          System.err.println(directory + " could not be removed: " + e);
          return;
        }
        LockSupport.parkNanos(REMOVE_PAUSE_NANOS);
      }
    }
  }
}
