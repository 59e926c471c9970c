package dev.kvorum.bench.measure;

import dev.kvorum.rig.Conditions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A limit to a server's memory: a [ControlGroup] of its own, in which the kernel kills what needs more. Where that
/// cannot be, only a request to the server's own good will: `KVORUM_MEMORY` and `GOMEMLIMIT`.
public final class Ceiling implements AutoCloseable {
  private final long bytes;
  private final @Nullable ControlGroup group;
  private final String refusal;

  private Ceiling(long bytes, @Nullable ControlGroup group, String refusal) {
    this.bytes = bytes;
    this.group = group;
    this.refusal = refusal;
  }

  /// `label` becomes part of the group's name.
  public static Ceiling of(long bytes, String label) {
    String file = ControlGroup.IS_VERSION_2 ? "memory.max" : "memory.limit_in_bytes";
    try {
      ControlGroup group = ControlGroup.create("memory", label, Map.of(file, Long.toString(bytes)));
      forbidSwap(group, bytes);
      return new Ceiling(bytes, group, "");
    } catch (IOException e) {
      return new Ceiling(bytes, null, String.valueOf(e.getMessage()));
    }
  }

  /// As far as the kernel knows swap at all.
  private static void forbidSwap(ControlGroup group, long bytes) {
    Map<String, String> settings =
        ControlGroup.IS_VERSION_2
            ? Map.of("memory.swap.max", "0")
            : Map.of("memory.swappiness", "0", "memory.memsw.limit_in_bytes", Long.toString(bytes));
    settings.forEach(
        (file, value) -> {
          try {
            group.set(file, value);
          } catch (IOException e) {
            System.out.println("  (" + file + " cannot be set: " + e.getMessage() + ")");
          }
        });
  }

  public long bytes() {
    return bytes;
  }

  /// Whether there is a control group.
  public boolean isEnforced() {
    return group != null;
  }

  /// See [ControlGroup#commandPrefix].
  List<String> commandPrefix() {
    return group == null ? List.of() : group.commandPrefix();
  }

  Map<String, String> environment() {
    return group == null ? Conditions.memoryVariables(bytes) : Map.of();
  }

  /// For the user.
  public String description() {
    return group == null
        ? "NO ceiling of the kernel's (" + refusal + "), only KVORUM_MEMORY and GOMEMLIMIT"
        : "control group " + group.directory() + ", no swap; page cache counts, too";
  }

  /// Removes the group; its processes must have ended. Twice is harmless.
  @Override
  public void close() {
    if (group != null) {
      group.close();
    }
  }
}
