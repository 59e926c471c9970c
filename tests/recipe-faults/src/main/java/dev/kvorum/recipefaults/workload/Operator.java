package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Delete;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Txn;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipefaults.process.Journal;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;

/// A client without faults of its own. It records the history, compacts it, and removes leases and keys. Thread-safe.
public final class Operator {
  private final ClientProcess process;
  private final Journal journal;
  private final StoreHistory history = new StoreHistory();
  private final Set<Long> disturbedLeases = new ConcurrentSkipListSet<>();

  public Operator(ClientProcess process, Journal journal) {
    this.process = process;
    this.journal = journal;
    process.scheduler().run(() -> history.record(process.etcd(), journal));
  }

  public StoreHistory history() {
    return history;
  }

  /// The store's revision, by a linearizable read. Neither an outage nor an interrupt ends the wait.
  long readRevision() {
    Supplier<Long> read = () -> process.etcd().keys().run(Get.of("revision")).revision();
    return CompletableFuture.supplyAsync(() -> retry(read), process.scheduler()::run).join();
  }

  /// Blocks until the history has all changes that were made before this call.
  public void awaitHistory() {
    long revision = readRevision();
    while (history.revision() < revision && process.isAlive()) {
      process.scheduler().idle(100);
    }
  }

  public void awaitNoLeases() {
    while (!retry(process.etcd().leases()::list).isEmpty()) {
      process.scheduler().idle(200);
    }
  }

  private <T> T retry(Supplier<T> read) {
    while (true) {
      try {
        return read.get();
      } catch (RequestException e) {
        if (!process.isAlive()) {
          throw e;
        }
        process.scheduler().idle(100);
      }
    }
  }

  public void compact() {
    long revision = history.revision();
    attempt("compaction", "at " + revision, () -> process.etcd().keys().compact(revision, false));
  }

  /// Revokes the lease of a key.
  public void revoke(KeyValue key) {
    disturbedLeases.add(key.lease());
    attempt("revoked lease", key.key().text(), () -> process.etcd().leases().revoke(key.lease()));
  }

  /// Deletes a key, and leaves its lease.
  public void delete(KeyValue key) {
    disturbedLeases.add(key.lease());
    Txn delete = Txn.when(Condition.unchanged(key)).then(Delete.of(KeyRange.of(key.key())));
    attempt("deleted key", key.key().text(), () -> process.etcd().keys().run(delete));
  }

  /// Whether the operator may have removed the lease or a key of it. The lease's owner cannot foresee that.
  boolean hasDisturbed(long lease) {
    return disturbedLeases.contains(lease);
  }

  private void attempt(String fault, String detail, Runnable request) {
    Runnable task =
        () -> {
          try {
            request.run();
            journal.count("faults", fault);
            journal.log("faults", fault + " " + detail);
          } catch (RequestException e) {
            journal.log("faults", fault + " " + detail + " has failed: " + e.text());
          }
        };
    process.scheduler().run(task);
  }
}
