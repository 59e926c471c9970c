package dev.kvorum.member.healing;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/// Makes several calls at once, and continues when the last one has ended. The calls may end on any thread.
public final class Gather {
  private Gather() {}

  /// @param call runs its second argument exactly once, when the call to the target has ended
  public static <T> void all(List<T> targets, BiConsumer<T, Runnable> call, Runnable then) {
    AtomicInteger pending = new AtomicInteger(targets.size() + 1);
    Runnable ended =
        () -> {
          if (pending.decrementAndGet() == 0) {
            then.run();
          }
        };
    targets.forEach(target -> call.accept(target, ended));
    ended.run();
  }
}
