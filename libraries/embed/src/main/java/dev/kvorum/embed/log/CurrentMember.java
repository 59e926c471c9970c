package dev.kvorum.embed.log;

import org.jspecify.annotations.Nullable;

/// The member that the calling thread works for. Log lines name it.
public final class CurrentMember {
  private static final ThreadLocal<@Nullable String> NAME = new ThreadLocal<>();

  private CurrentMember() {}

  /// Null outside [#run].
  public static @Nullable String name() {
    return NAME.get();
  }

  /// Runs `task` on the calling thread as work of `member`.
  public static void run(String member, Runnable task) {
    String outer = NAME.get();
    NAME.set(member);
    try {
      task.run();
    } finally {
      NAME.set(outer); // a removal would allocate a weak reference for each turn of a manual clock
    }
  }
}
