package dev.kvorum.member.apply;

import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.SerialTasks;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.member.request.WaitingTask;
import java.util.function.LongSupplier;

/// The requests that wait until an index is applied. They do not belong to the apply loop, so they can leave while it
/// is busy or hangs. Any thread.
final class AppliedWaits {
  private final SerialTasks serial = new SerialTasks();
  private final WaitQueue<WaitingTask> blocked;
  private final LongSupplier appliedIndex;

  AppliedWaits(Fairness fairness, LongSupplier appliedIndex) {
    this.blocked = WaitQueue.sorted(fairness, serial);
    this.appliedIndex = appliedIndex;
  }

  void add(long index, WaitingTask task) {
    if (appliedIndex.getAsLong() >= index) {
      task.run();
      return;
    }
    serial.execute(
        () -> {
          blocked.add(task, index);
          runDue();
        });
  }

  /// Call it after the applied index has risen.
  void advanced() {
    if (blocked.size() > 0) {
      serial.execute(this::runDue);
    }
  }

  private void runDue() {
    blocked.drain(one -> one.rank() <= appliedIndex.getAsLong(), WaitingTask::run);
  }

  /// What they wait for may be committed, but will not be applied any more.
  void close() {
    serial.execute(blocked::close);
  }
}
