package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Event;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.client.UnknownOutcomeException;
import dev.kvorum.recipefaults.process.ClientProcess;
import dev.kvorum.recipes.Delivery;
import dev.kvorum.recipes.WorkQueue;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/// `WorkQueue`. A consumer writes with the guard of its delivery. Then it acknowledges the item together with a result,
/// or gives the item back.
///
/// - `added`: an item is stored once if `add` returns, never if it is not done, and otherwise at most once.
/// - `nothing-lost`: an item leaves the queue only together with its result.
/// - `ack`: a result is written only together with the removal of its item, and `ack` says whether it was.
/// - `exclusion`: a delivery cannot write after a later delivery of the same item has written.
/// - `order`: an item is first claimed after all items that were stored before its `add` began.
/// - `progress`: the queue becomes empty without new items, and then each consumer gets an item.
final class QueueWorkload extends Workload {
  private final String prefix = name + "/";
  private final String workPrefix = name + ".work/";
  private final String resultPrefix = name + ".result/";
  /// The known outcomes of `add`, by item.
  private final Map<String, Boolean> added = new ConcurrentSkipListMap<>();
  /// By item, a revision that the store had before `add` began.
  private final Map<String, Long> addRevisions = new ConcurrentSkipListMap<>();
  /// The known outcomes of `ack`, by delivery.
  private final Map<String, Boolean> acknowledged = new ConcurrentSkipListMap<>();

  QueueWorkload(String name, RunContext run) {
    super(name, run);
  }

  @Override
  public void start(ClientProcess process) {
    WorkQueue queue = new WorkQueue(process.etcd(), name, run.ttl());
    repeat(process, "producer", 2_500, worker -> produce(worker, queue));
    repeat(process, "consumer", 200, worker -> consume(worker, queue));
  }

  private void produce(Worker worker, WorkQueue queue) {
    if (hasFaults()) {
      add(worker, queue);
    } else if (history.state(prefix).isEmpty()) {
      IntStream.range(0, 3).forEach(_ -> add(worker, queue));
    }
  }

  private void add(Worker worker, WorkQueue queue) {
    String item = "item-" + nextNumber();
    addRevisions.put(item, history.revision());
    try {
      queue.add(item);
      added.put(item, true);
      worker.succeeded();
    } catch (NotDoneException e) {
      worker.log("has not added " + item);
      added.put(item, false);
    } catch (UnknownOutcomeException e) {
      worker.log("may have added " + item);
    }
  }

  private void consume(Worker worker, WorkQueue queue) throws InterruptedException {
    Optional<Delivery> taken = hasFaults() && oneIn(3) ? worker.attemptWithin(queue::poll) : Optional.of(queue.take());
    if (taken.isEmpty()) {
      return;
    }
    String id = worker + "-" + nextNumber();
    try (Delivery delivery = taken.get()) {
      worker.log("takes " + delivery.text() + " as " + id);
      Txn work = Txn.when(delivery.guard()).then(Put.of(workPrefix + delivery.text(), id));
      do {
        worker.attempt(() -> worker.etcd().keys().run(work));
        worker.idle(hasFaults() ? 1_000 : 20);
      } while (oneIn(3));
      if (!oneIn(6)) {
        acknowledge(worker, delivery, id);
      }
    }
  }

  private void acknowledge(Worker worker, Delivery delivery, String id) {
    try {
      boolean isDone = delivery.ack(Put.of(resultPrefix + delivery.text(), id));
      worker.log("acknowledges " + id + ": " + isDone);
      acknowledged.put(id, isDone);
      if (isDone) {
        worker.succeeded();
      } else {
        count("lost claims");
      }
    } catch (NotDoneException e) {
      worker.log("has not acknowledged " + id);
      acknowledged.put(id, false);
    } catch (UnknownOutcomeException e) {
      worker.log("may have acknowledged " + id);
    }
  }

  @Override
  public void judge() {
    Map<Bytes, String> items = new HashMap<>();
    Map<Long, String> results = new TreeMap<>();
    history.puts(resultPrefix).forEach(result -> results.put(result.modRevision(), result.key().text()));
    for (Event event : history.events(prefix)) {
      KeyValue key = event.keyValue();
      if (StoreHistory.isPut(event)) {
        check(!items.containsValue(key.text()), "added", () -> key + " is stored for the second time");
        items.put(key.key(), key.text());
      } else {
        boolean hasResult = results.remove(key.modRevision(), resultPrefix + items.get(key.key()));
        check(hasResult, "nothing-lost", () -> items.get(key.key()) + " is removed without a result");
        count("checked");
      }
    }
    check(results.isEmpty(), "ack", () -> "these results have removed no item: " + results);
    judgeOutcomes("added", added, items.values());
    judgeOutcomes("ack", acknowledged, history.puts(resultPrefix).stream().map(KeyValue::text).toList());
    judgeExclusion();
    judgeOrder();
  }

  private void judgeOrder() {
    Map<String, KeyValue> unclaimed = new LinkedHashMap<>();
    history.puts(prefix).forEach(item -> unclaimed.put(StoreHistory.CLAIMS + item.key().text(), item));
    for (KeyValue claim : history.puts(StoreHistory.CLAIMS + prefix)) {
      KeyValue item = unclaimed.remove(claim.key().text());
      if (item != null && !unclaimed.isEmpty()) {
        KeyValue oldest = unclaimed.values().iterator().next();
        boolean isInOrder = oldest.createRevision() > addRevisions.getOrDefault(item.text(), 0L);
        check(isInOrder, "order", () -> item.text() + " is claimed before " + oldest.text());
      }
    }
  }

  private void judgeOutcomes(String rule, Map<String, Boolean> reported, Collection<String> stored) {
    reported.forEach(
        (id, isDone) -> check(stored.contains(id) == isDone, rule, () -> id + " is wrongly reported as " + isDone));
  }

  private void judgeExclusion() {
    Map<String, String> lastWriters = new HashMap<>();
    Set<String> replaced = new HashSet<>();
    for (KeyValue write : history.puts(name + ".")) {
      check(!replaced.contains(write.text()), "exclusion", () -> write + " follows a write of a later delivery");
      String before = lastWriters.put(write.key().text().split("/")[1], write.text());
      if (before != null && !before.equals(write.text())) {
        replaced.add(before);
        count("redeliveries");
      }
    }
  }
}
