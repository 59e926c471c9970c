package com.example.coordination;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.recipes.HeldLock;
import dev.kvorum.recipes.Mutex;
import java.util.concurrent.ExecutionException;

/// Waits for a lock, writes under the lock, and holds the lock until Ctrl-C or its loss.
final class LockExample {
  private LockExample() {}

  static void run(Etcd etcd, String name) throws InterruptedException, ExecutionException {
    System.out.println(name + " waits for the lock");
    try (HeldLock lock = new Mutex(etcd, "locks/report").acquire()) {
      boolean written = etcd.keys().run(Txn.when(lock.guard()).then(Put.of("report/author", name))).succeeded();
      System.out.println(name + " has the lock, written: " + written + ", token: " + lock.fencingToken());
      lock.lost().get(); // work here, until the work is done or the lock is lost
    }
    System.out.println(name + " lost the lock");
  }
}
