package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Delete;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Writes a [RevertPlan] in transactions that compare the revision of each key.
///
/// A transaction that fails is split in halves, until the keys that cause the failure are found. A server does not
/// publish its limits, so the writer starts below etcd's defaults and lowers them after each refusal.
final class RevertWriter {
  private final Keys keys;
  private final UndoDisplay display;
  private final List<RevertPlan.Write> batch = new ArrayList<>();
  private final AtomicLong reverted = new AtomicLong();
  private long skipped;
  private long batchBytes;
  private int batchSizeMax = 128;
  private long batchBytesMax = 1 << 20;

  RevertWriter(Keys keys, UndoDisplay display) {
    this.keys = keys.repeating(); // the comparisons make a repetition harmless
    this.display = display;
  }

  /// For any thread.
  long reverted() {
    return reverted.get();
  }

  long skipped() {
    return skipped;
  }

  void write(RevertPlan plan) throws IOException {
    plan.forEach(this::add);
    flush();
  }

  private void add(RevertPlan.Write write) {
    if (batch.size() >= batchSizeMax || batchBytes + sizeBytes(write) > batchBytesMax) {
      flush();
    }
    batch.add(write);
    batchBytes += sizeBytes(write);
  }

  private static long sizeBytes(RevertPlan.Write write) {
    return 2L * write.key().size() + write.value().size();
  }

  private void flush() {
    if (!batch.isEmpty()) {
      commit(batch);
    }
    batch.clear();
    batchBytes = 0;
  }

  private void commit(List<RevertPlan.Write> writes) {
    String failure = tryCommit(writes);
    if (failure == null || (writes.size() == 1 && isDone(writes.getFirst()))) {
      reverted.addAndGet(writes.size());
    } else if (writes.size() == 1) {
      skipped++;
      display.skipped(writes.getFirst().key(), failure);
    } else {
      commit(writes.subList(0, writes.size() / 2));
      commit(writes.subList(writes.size() / 2, writes.size()));
    }
  }

  /// @return null after a success, or the reason for a failure that a part of the writes may not have
  private @Nullable String tryCommit(List<RevertPlan.Write> writes) {
    try {
      return keys.run(transaction(writes)).succeeded() ? null : "changed after the plan";
    } catch (NotDoneException e) {
      if (e.error() == EtcdError.TOO_MANY_OPS) {
        batchSizeMax = Math.min(batchSizeMax, writes.size() / 2);
      } else if (e.error() == EtcdError.REQUEST_TOO_LARGE || e.text().contains("larger than max")) {
        batchBytesMax = Math.min(batchBytesMax, writes.stream().mapToLong(RevertWriter::sizeBytes).sum() / 2);
      } else if (!mayConcernLease(e, writes)) {
        throw e;
      }
      return e.text();
    }
  }

  /// A put with a lease needs the permission to write all keys of that lease.
  private static boolean mayConcernLease(NotDoneException refusal, List<RevertPlan.Write> writes) {
    return (refusal.error() == EtcdError.LEASE_NOT_FOUND || refusal.error() == EtcdError.PERMISSION_DENIED)
        && writes.stream().anyMatch(write -> write.lease() != 0);
  }

  private static Txn transaction(List<RevertPlan.Write> writes) {
    List<Condition> conditions = new ArrayList<>();
    List<Operation<?>> operations = new ArrayList<>();
    for (RevertPlan.Write write : writes) {
      KeyRange key = KeyRange.of(write.key());
      conditions.add(new Condition(key, Condition.Subject.MOD_REVISION, Condition.Relation.EQUAL, write.modRevision()));
      operations.add(write.isDeletion() ? Delete.of(key) : Put.of(write.key(), write.value()).lease(write.lease()));
    }
    return new Txn(conditions, operations, List.of());
  }

  /// A comparison also fails if the transaction was repeated after a lost response.
  private boolean isDone(RevertPlan.Write write) {
    return keys.get(KeyRange.of(write.key()))
        .first()
        .map(found -> !write.isDeletion() && found.value().equals(write.value()) && found.lease() == write.lease())
        .orElse(write.isDeletion());
  }
}
