package dev.kvorum.bench.measure;

import dev.kvorum.testing.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A cgroup that limits one server, in the version of cgroups that this machine has.
public record ControlGroup(Path directory) implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  static final boolean IS_VERSION_2 = Files.exists(ROOT.resolve("cgroup.controllers"));

  /// The default of Docker and Kubernetes.
  private static final long CPU_PERIOD_MICROS = 100_000;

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
  public static Map<String, String> cpuQuota(double cpus, boolean isVersion2) {
    String quota = Long.toString(Math.round(cpus * CPU_PERIOD_MICROS));
    return isVersion2
        ? Map.of("cpu.max", quota + " " + CPU_PERIOD_MICROS)
        : Map.of("cpu.cfs_quota_us", quota, "cpu.cfs_period_us", Long.toString(CPU_PERIOD_MICROS));
  }

  /// Never creates the file: outside of a control group's file system that would seem to work.
  public void set(String file, String value) throws IOException {
    Files.writeString(directory.resolve(file), value, StandardOpenOption.WRITE);
  }

  /// What the server's command line begins with: a shell that enters the group and becomes the server.
  List<String> commandPrefix() {
    return List.of("/bin/sh", "-c", "echo $$ >\"$0\"/cgroup.procs && exec \"$@\"", directory.toString());
  }

  /// Removes the group; its processes must have ended. Twice is harmless.
  @Override
  public void close() {
    File group = directory.toFile();
    try { // the kernel takes a moment to forget a process
      Await.until(directory + " is removed", Duration.ofSeconds(2), () -> group.delete() || !group.exists());
    } catch (Await.Timeout e) {
      System.err.println(e.getMessage());
    }
  }
}
