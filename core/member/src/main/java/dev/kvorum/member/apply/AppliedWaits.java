package dev.kvorum.member.apply;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.SerialTasks;
import dev.kvorum.member.request.Wait;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.member.request.WaitingTask;
import java.util.Comparator;
import java.util.function.LongSupplier;

/// The requests that wait until an index is applied. They do not belong to the apply loop, so they can leave while it
/// is busy or hangs. Any thread.
final class AppliedWaits {
  private final SerialTasks serial = new SerialTasks();
  private final WaitQueue<Blocked> blocked;
  private final LongSupplier appliedIndex;
  private long made;

  private static final class Blocked extends Wait {
    final long index;
    final long number;
    private final WaitingTask task;

    Blocked(long index, long number, WaitingTask task) {
      super(task.caller());
      this.index = index;
      this.number = number;
      this.task = task;
    }

    void run() {
      task.run();
      release();
    }

    @Override
    public void refuse(EtcdException why) {
      task.refuse(why);
      release();
    }
  }

  AppliedWaits(Fairness fairness, LongSupplier appliedIndex) {
    Comparator<Blocked> byIndex = Comparator.comparingLong(one -> one.index);
    this.blocked = new WaitQueue<>(fairness, serial, byIndex.thenComparingLong(one -> one.number));
    this.appliedIndex = appliedIndex;
  }

  void add(long index, WaitingTask task) {
    if (appliedIndex.getAsLong() >= index) {
      task.run();
      return;
    }
    serial.execute(
        () -> {
          blocked.add(new Blocked(index, made++, task));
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
    blocked.drain(one -> one.index <= appliedIndex.getAsLong(), Blocked::run);
  }

  /// What they wait for may be committed, but will not be applied any more.
  void close() {
    serial.execute(blocked::close);
  }
}
