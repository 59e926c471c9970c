package dev.kvorum.interop.trial;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Delete;
import dev.kvorum.client.DeleteResult;
import dev.kvorum.client.Get;
import dev.kvorum.client.GetResult;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Put;
import dev.kvorum.client.PutResult;
import dev.kvorum.client.Result;
import dev.kvorum.client.Txn;
import dev.kvorum.client.TxnResult;
import dev.kvorum.client.UnknownOutcomeException;
import dev.kvorum.env.Bytes;
import dev.kvorum.sim.Finding;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.model.Kv;
import dev.kvorum.sim.model.Operation;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// All that users of `dev.kvorum.client` asked, and the outcome they were told: done, not done, or unknown. Any thread
/// may ask.
final class ClientHistory {
  private final long begunNanos = System.nanoTime();
  private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
  /// Values of writes that were told to be not done.
  private final Set<String> refused = ConcurrentHashMap.newKeySet();
  private final AtomicLong values = new AtomicLong();

  private long nowNanos() {
    return System.nanoTime() - begunNanos;
  }

  List<Operation> operations() {
    return List.copyOf(operations);
  }

  private static Bytes bytes(dev.kvorum.client.Bytes some) {
    return Bytes.wrap(some.toByteArray());
  }

  private static Bytes bytes(String text) {
    return bytes(dev.kvorum.client.Bytes.of(text));
  }

  /// A unique value, which identifies a write.
  private String freshValue(int user) {
    return "u" + user + "-" + values.incrementAndGet();
  }

  @Nullable PutResult put(int user, Keys keys, String key, long lease) {
    String value = freshValue(user);
    Request request = new Request.Put(bytes(key), bytes(value), lease, false, false, false);
    return ask(user, keys, Put.of(key, value).lease(lease), request, value);
  }

  @Nullable GetResult get(int user, Keys keys, String key) {
    return ask(user, keys, Get.of(key), Request.Range.of(bytes(key), Bytes.EMPTY), null);
  }

  @Nullable DeleteResult delete(int user, Keys keys, String key) {
    return ask(user, keys, Delete.of(key), Request.DeleteRange.of(bytes(key), Bytes.EMPTY), null);
  }

  /// Sets the key if it was written last at `seen`, and else reads it.
  @Nullable TxnResult compareAndPut(int user, Keys keys, String key, long seen) {
    String value = freshValue(user);
    Txn txn =
        Txn.when(Condition.modRevision(key, Condition.Relation.EQUAL, seen))
            .then(Put.of(key, value))
            .otherwise(Get.of(key));
    Request request =
        new Request.Txn(
            List.of(
                new Compare(
                    Compare.Result.EQUAL, Compare.Target.MOD, bytes(key), Bytes.EMPTY, seen, Bytes.EMPTY)),
            List.of(Request.Put.of(bytes(key), bytes(value))),
            List.of(Request.Range.of(bytes(key), Bytes.EMPTY)));
    return ask(user, keys, txn, request, value);
  }

  /// A lease that was granted at some moment: the client does not say at which revision.
  void granted(int user, long lease, long ttlSeconds) {
    operations.add(Operation.unknown(user, new Request.LeaseGrant(ttlSeconds, lease), 0));
  }

  /// @return null when no answer came
  private <R extends Result> @Nullable R ask(
      int user, Keys keys, dev.kvorum.client.Operation<R> operation, Request request, @Nullable String value) {
    long asked = nowNanos();
    try {
      R result = keys.run(operation);
      operations.add(new Operation(user, request, asked, nowNanos(), answer(result, result.revision())));
      return result;
    } catch (UnknownOutcomeException e) {
      operations.add(Operation.unknown(user, request, asked));
    } catch (NotDoneException e) {
      if (value != null) {
        refused.add(value);
      }
    }
    return null;
  }

  /// As the simulator's model tells it: within a transaction there are no revisions.
  private static Answer answer(Result result, long revision) {
    return switch (result) {
      case GetResult got ->
          new Answer.Ranged(
              revision, got.keyValues().stream().map(ClientHistory::kv).toList(), got.more(), got.count());
      case PutResult _ -> new Answer.Put(revision, null);
      case DeleteResult deleted -> new Answer.Deleted(revision, deleted.deleted(), List.of());
      case TxnResult txn ->
          new Answer.Txn(
              revision, txn.succeeded(), txn.results().stream().map(inner -> answer(inner, 0)).toList());
    };
  }

  private static Kv kv(KeyValue told) {
    return new Kv(
        bytes(told.key()),
        bytes(told.value()),
        told.createRevision(),
        told.modRevision(),
        told.version(),
        told.lease());
  }

  /// Requires that nothing was done twice, nor at all if its user was told so.
  ///
  /// @param written how many times each value was written
  void judge(Map<String, Integer> written) {
    written.forEach(
        (value, times) -> {
          if (times > 1) {
            throw new Finding.Found("nothing is done twice", value + " was written " + times + " times");
          }
          if (refused.contains(value)) {
            throw new Finding.Found("not done is not done", value + " was written all the same");
          }
        });
  }
}
