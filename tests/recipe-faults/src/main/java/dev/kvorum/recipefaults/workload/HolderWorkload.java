package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.client.TxnResult;
import dev.kvorum.recipes.HeldLock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// A recipe whose holders get a `HeldLock`. A holder writes with the guard that it got at the start, and does not ask
/// before a write whether it still holds the lock. A *hold* lasts from the first such write until its key is deleted.
///
/// - `guard`: no write succeeds after the holder's key was deleted.
/// - `exclusion`: no more holds overlap than the recipe allows.
/// - `fencing`: tokens are unique, and ascend from one hold to the next if the two exclude each other.
/// - `is-held`: `isHeld` is false before the cluster ends the lease. Only with a manual clock, which cannot stall.
/// - `handover`: a process does not revoke the lease of a holder that is at work, until a TTL after `isHeld` was true.
/// - `progress`: a holder learns of its loss, and each worker gets the lock again.
abstract class HolderWorkload extends Workload {
  /// @param heldRevision the store had this revision while `isHeld` was true
  private record Holder(String id, Bytes key, long token, boolean isShared, AtomicLong heldRevision) {}

  private record Hold(Holder holder, long start, long end) {}

  private final int sharedMax;
  private final String dataKey;
  private final Queue<Holder> holders = new ConcurrentLinkedQueue<>();

  /// @param sharedMax how many shared holds may overlap
  HolderWorkload(String name, RunContext run, int sharedMax) {
    super(name, run);
    this.sharedMax = sharedMax;
    this.dataKey = name + ".data";
  }

  /// Writes a few times.
  ///
  /// @return false if the store has refused the guard
  boolean write(Worker worker, HeldLock lock, boolean isShared) {
    String id = worker + "-" + nextNumber();
    Holder holder = new Holder(id, lock.key(), lock.fencingToken(), isShared, new AtomicLong());
    holders.add(holder);
    worker.log("holds " + holder.key + " with token " + holder.token);
    Txn write = Txn.when(lock.guard()).then(Put.of(dataKey, holder.id));
    long heldNanos = worker.process().scheduler().nanos();
    boolean wasHeld = lock.isHeld();
    boolean isAccepted = writeRepeatedly(worker, lock, holder, write);
    if (wasHeld) {
      checkNotRevoked(worker, lock, heldNanos);
    }
    return isAccepted;
  }

  /// @param heldNanos `isHeld` was true at this time or later
  void checkNotRevoked(Worker worker, HeldLock lock, long heldNanos) {
    String key = lock.key().text();
    long lease = Long.parseLong(key.substring(key.lastIndexOf('/') + 1), 16);
    boolean isRevoked = worker.process().link().hasRevokedBefore(lease, heldNanos + run.ttl().toNanos());
    check(!isRevoked, "handover", () -> worker + " has revoked the lease of " + key + " during its work");
  }

  private boolean writeRepeatedly(Worker worker, HeldLock lock, Holder holder, Txn write) {
    int idleMillisMax = hasFaults() ? (oneIn(15) ? 3_000 : 700) : 50;
    do {
      if (!writeDespiteInterrupt(worker, write)) {
        worker.log("is refused a write");
        count("refused writes");
        return false;
      }
      worker.idle(idleMillisMax);
      long revision = history.revision();
      if (lock.isHeld()) {
        holder.heldRevision.set(revision);
      }
    } while (!oneIn(3));
    worker.log("releases");
    return true;
  }

  /// @return false if the store has refused the guard
  private static boolean writeDespiteInterrupt(Worker worker, Txn write) {
    return worker.etcd().keys().submit(write).thenApply(TxnResult::succeeded).exceptionally(_ -> true).join();
  }

  @Override
  public void judge() {
    List<Event> events = history.events(name + "/");
    List<KeyValue> writes = history.puts(dataKey);
    List<Hold> holds = new ArrayList<>();
    Set<Long> tokens = new HashSet<>();
    for (Holder holder : holders) {
      check(tokens.add(holder.token), "fencing", () -> "another holder has the token of " + holder);
      List<KeyValue> own = writes.stream().filter(write -> write.text().equals(holder.id)).toList();
      if (!own.isEmpty()) {
        List<Event> ofKey = events.stream().filter(event -> event.key().equals(holder.key)).toList();
        holds.add(judgeHolder(holder, ofKey, own.getFirst().modRevision(), own.getLast().modRevision()));
      }
    }
    holds.sort(Comparator.comparingLong(Hold::start));
    for (int i = 0; i < holds.size(); i++) {
      judgeAgainstEarlier(holds.get(i), holds.subList(0, i));
      count("checked");
    }
  }

  private Hold judgeHolder(Holder holder, List<Event> ofKey, long firstWrite, long lastWrite) {
    long end =
        ofKey.stream()
            .filter(event -> !StoreHistory.isPut(event))
            .mapToLong(event -> event.keyValue().modRevision())
            .filter(revision -> revision > holder.token)
            .findFirst()
            .orElse(Long.MAX_VALUE);
    Hold hold = new Hold(holder, firstWrite, end);
    check(lastWrite < end, "guard", () -> hold + " has written at revision " + lastWrite);
    if (run.hasManualClock() && !run.operator().hasDisturbed(ofKey.getFirst().keyValue().lease())) {
      check(holder.heldRevision.get() < end, "is-held", () -> hold + " was held after its end");
    }
    return hold;
  }

  private void judgeAgainstEarlier(Hold hold, List<Hold> earlier) {
    List<Hold> overlapping = earlier.stream().filter(other -> other.end > hold.start).toList();
    check(overlapping.size() < sharedMax, "exclusion", () -> hold + " overlaps " + overlapping);
    if (!overlapping.isEmpty()) {
      count("shared holds");
    }
    for (Hold other : earlier) {
      if (!other.holder.isShared || !hold.holder.isShared) {
        check(other.end < hold.start, "exclusion", () -> hold + " overlaps " + other);
        check(other.holder.token < hold.holder.token, "fencing", () -> hold + " follows " + other);
      }
    }
  }
}
