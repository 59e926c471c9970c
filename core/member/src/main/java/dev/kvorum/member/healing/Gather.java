package dev.kvorum.member.healing;

import java.util.List;
import java.util.function.BiConsumer;

/// Makes several calls at once, and continues when the last one has ended. Confined to the caller's loop.
public final class Gather {
  private int pending;

  private Gather(int calls) {
    this.pending = calls;
  }

  /// @param call runs its second argument exactly once, when the call to the target has ended
  public static <T> void all(List<T> targets, BiConsumer<T, Runnable> call, Runnable then) {
    Gather gather = new Gather(targets.size() + 1);
    Runnable ended =
        () -> {
          if (--gather.pending == 0) {
            then.run();
          }
        };
    targets.forEach(target -> call.accept(target, ended));
    ended.run();
  }
}
