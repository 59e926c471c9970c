package dev.kvorum.bench;

import dev.kvorum.rig.Conditions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A limit to a server's memory: a control group of its own (version 2 or 1 of cgroups, whichever this machine has and
/// lets us use), in which the kernel kills what needs more. Where that cannot be, only a request to the server's own
/// good will: `KVORUM_MEMORY` and `GOMEMLIMIT`.
final class Ceiling implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final int REMOVE_ATTEMPTS_MAX = 40;
  private static final long REMOVE_PAUSE_NANOS = 50_000_000;

  private enum Kind {
    V2("memory.max"),
    V1("memory.limit_in_bytes");

    private final String limit;

    Kind(String limit) {
      this.limit = limit;
    }
  }

  private final long bytes;
  private final Kind kind;
  private final @Nullable Path group;
  private final String refusal;

  private Ceiling(long bytes, Kind kind, @Nullable Path group, String refusal) {
    this.bytes = bytes;
    this.kind = kind;
    this.group = group;
    this.refusal = refusal;
  }

  /// `label` becomes part of the group's name.
  static Ceiling of(long bytes, String label) {
    String name = "kvorum-bench-" + ProcessHandle.current().pid() + "-" + label;
    String refusal = "";
    for (Kind kind : Kind.values()) {
      Path parent = kind == Kind.V1 ? ROOT.resolve("memory") : ROOT;
      Path group = parent.resolve(name);
      try {
        if (kind == Kind.V2) {
          set(parent, "cgroup.subtree_control", "+memory");
        }
        Files.createDirectory(group);
        set(group, kind.limit, Long.toString(bytes));
        forbidSwap(kind, group, bytes);
        return new Ceiling(bytes, kind, group, "");
      } catch (IOException e) {
        refusal = e.toString();
        remove(group);
      }
    }
    return new Ceiling(bytes, Kind.V2, null, refusal);
  }

  /// Never creates the file: outside of a control group's file system that would seem to work.
  private static void set(Path group, String file, String value) throws IOException {
    Files.writeString(group.resolve(file), value, StandardOpenOption.WRITE);
  }

  /// As far as the kernel knows swap at all.
  private static void forbidSwap(Kind kind, Path group, long bytes) {
    Map<String, String> settings =
        kind == Kind.V2
            ? Map.of("memory.swap.max", "0")
            : Map.of("memory.swappiness", "0", "memory.memsw.limit_in_bytes", Long.toString(bytes));
    settings.forEach(
        (file, value) -> {
          try {
            set(group, file, value);
          } catch (IOException e) {
            System.out.println("  (" + file + " cannot be set: " + e.getMessage() + ")");
          }
        });
  }

  long bytes() {
    return bytes;
  }

  /// Whether there is a control group.
  boolean isEnforced() {
    return group != null;
  }

  /// What the server's command line begins with: a shell that enters the group and becomes the server.
  List<String> commandPrefix() {
    return group == null
        ? List.of()
        : List.of("/bin/sh", "-c", "echo $$ >\"$0\"/cgroup.procs && exec \"$@\"", group.toString());
  }

  Map<String, String> environment() {
    return group == null ? Conditions.memoryVariables(bytes) : Map.of();
  }

  /// For the user.
  String description() {
    return group == null
        ? "NO ceiling of the kernel's (" + refusal + "), only KVORUM_MEMORY and GOMEMLIMIT"
        : "control group " + group + " (" + kind + "), no swap; page cache counts, too";
  }

  /// Removes the group; its processes must have ended. Twice is harmless.
  @Override
  public void close() {
    if (group != null) {
      remove(group);
    }
  }

  private static void remove(Path group) {
    for (int attempt = 1; ; attempt++) { // the kernel takes a moment to forget a process
      try {
        Files.deleteIfExists(group);
        return;
      } catch (IOException e) {
        if (attempt == REMOVE_ATTEMPTS_MAX) {
          System.err.println(group + " could not be removed: " + e);
          return;
        }
        LockSupport.parkNanos(REMOVE_PAUSE_NANOS);
      }
    }
  }
}
