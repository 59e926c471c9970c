package dev.kvorum.member.storage;

import dev.kvorum.api.EtcdException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The requests that wait for the end of a job. Owned by the apply loop.
final class JobWaiters {
  private final List<Waiting> waiting = new ArrayList<>();
  private volatile int count;

  private record Waiting(Runnable done, Consumer<EtcdException> refused) {}

  /// One of the two will be called, once.
  void add(Runnable done, Consumer<EtcdException> refused) {
    waiting.add(new Waiting(done, refused));
    count = waiting.size();
  }

  /// Any thread.
  int count() {
    return count;
  }

  void done() {
    take().forEach(one -> one.done().run());
  }

  void refuse(EtcdException why) {
    take().forEach(one -> one.refused().accept(why));
  }

  /// A request that is added during the callbacks waits for the next run.
  private List<Waiting> take() {
    List<Waiting> all = List.copyOf(waiting);
    waiting.clear();
    count = 0;
    return all;
  }
}
