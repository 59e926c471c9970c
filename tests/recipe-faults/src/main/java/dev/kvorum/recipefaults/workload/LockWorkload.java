package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipes.CountingSemaphore;
import dev.kvorum.recipes.DistributedLock;
import dev.kvorum.recipes.HeldLock;
import dev.kvorum.recipes.Mutex;
import dev.kvorum.recipes.ReadWriteMutex;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// `Mutex`, `ReadWriteMutex` or `CountingSemaphore`, with two threads in each process and the rules of
/// [HolderWorkload].
final class LockWorkload extends HolderWorkload {
  private record Choice(DistributedLock lock, boolean isShared) {}

  private final Function<Etcd, List<Choice>> locks;

  private LockWorkload(String name, RunContext run, int sharedMax, Function<Etcd, List<Choice>> locks) {
    super(name, run, sharedMax);
    this.locks = locks;
  }

  static Workload mutex(String name, RunContext run) {
    return new LockWorkload(name, run, 1, etcd -> List.of(new Choice(new Mutex(etcd, name, run.ttl()), false)));
  }

  static Workload readWrite(String name, RunContext run) {
    Function<Etcd, List<Choice>> locks =
        etcd -> {
          ReadWriteMutex mutex = new ReadWriteMutex(etcd, name, run.ttl());
          return List.of(new Choice(mutex.readLock(), true), new Choice(mutex.writeLock(), false));
        };
    return new LockWorkload(name, run, Integer.MAX_VALUE, locks);
  }

  static Workload semaphore(String name, RunContext run) {
    int permits = run.random().nextInt(2, 4);
    return new LockWorkload(
        name, run, permits, etcd -> List.of(new Choice(new CountingSemaphore(etcd, name, permits, run.ttl()), true)));
  }

  @Override
  public void start(ClientProcess process) {
    List<Choice> choices = locks.apply(process.etcd());
    for (String thread : List.of("a", "b")) {
      repeat(process, thread, 1_000, worker -> use(worker, choices.get(random.nextInt(choices.size()))));
    }
  }

  private void use(Worker worker, Choice choice) throws InterruptedException {
    if (worker.hasRecovered()) {
      return; // more requests could wake a waiter that has missed a release
    }
    worker.log("waits");
    Optional<HeldLock> held =
        oneIn(4) ? worker.attemptWithin(choice.lock::tryAcquire) : Optional.of(choice.lock.acquire());
    if (held.isEmpty()) {
      return;
    }
    try (HeldLock lock = held.get()) {
      CompletableFuture<Void> lost = lock.lost();
      if (write(worker, lock, choice.isShared)) {
        worker.succeeded();
      } else {
        lost.join();
        check(!lock.isHeld(), "is-held", () -> worker + " holds a lock that is reported as lost");
      }
    }
  }
}
