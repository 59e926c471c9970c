package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.client.Request.Effect;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads and writes keys. Thread-safe. All methods except [#submit] block.
///
/// Reads are retried until [Settings#patience] ends. A write is retried only if the first attempt certainly had no
/// effect, because a repeated put could overwrite another client's write. A write can therefore end with an
/// [UnknownOutcomeException]. If a repeated write is harmless, use [#repeating].
public final class Keys {
  private final Requests requests;

  Keys(Requests requests) {
    this.requests = requests;
  }

  /// A view with another time limit for each request, including its retries.
  ///
  /// @throws IllegalArgumentException unless the timeout is positive
  public Keys withTimeout(Duration timeout) {
    return within(Settings.checkedTimeout(timeout));
  }

  /// A view with another timeout for each request, like [#withTimeout].
  public Keys within(Duration patience) {
    return new Keys(requests.within(patience));
  }

  /// A view that retries writes until a response arrives or the timeout ends, so a write may be applied more than once.
  /// Use it for keys that only this client writes, and for transactions whose conditions can hold only once.
  public Keys repeating() {
    return new Keys(requests.repeatingWrites());
  }

  /// The same with writes that are not repeated.
  Keys onlyOnce() {
    return new Keys(requests.onlyOnce());
  }

  Scheduler scheduler() {
    return requests.scheduler();
  }

  TransactionQueues transactions() {
    return requests.transactions();
  }

  Keys in(Namespace other) {
    return new Keys(requests.in(other));
  }

  Namespace namespace() {
    return requests.namespace();
  }

  Duration patience() {
    return requests.patience();
  }

  public Optional<KeyValue> get(String key) {
    return run(Get.of(key)).first();
  }

  /// All keys of `range` in order.
  public GetResult get(KeyRange range) {
    return run(Get.of(range));
  }

  /// Reads a large range in pages, all at one revision: that of `get`, or else the present one at the first page.
  ///
  /// Each call of `next()` reads one page, and each iterator starts again. There is always a first page, even for an
  /// empty range. In every page, `revision()` is the common revision and `count()` is the size of the whole range. The
  /// limit of `get` applies to all pages together, and the timeout to each request.
  ///
  /// `next()` throws a [NotDoneException] if a request fails, and can then be called again. If the error is
  /// [EtcdError#COMPACTED], the revision is gone: discard the pages and start again.
  ///
  /// @param pageSize the maximum number of keys in a page; a page also ends once it has more than 8 MiB
  /// @throws IllegalArgumentException unless the page size is positive and the order is ascending by key
  public Iterable<GetResult> pages(Get get, int pageSize) {
    if (pageSize < 1) {
      throw new IllegalArgumentException("the page size must be positive, but is " + pageSize);
    }
    if (get.order() != Get.Order.KEY || get.isDescending()) {
      throw new IllegalArgumentException(
          "pages must be in ascending key order: for any other order, etcd loads the whole range for each page");
    }
    return () -> new Pages(this, get, pageSize);
  }

  /// Reads at a revision that some member has reached. That needs a quorum only on a member that lags.
  GetResult readAt(long revision, Get get) {
    try {
      return run(get.atRevision(revision).possiblyStale());
    } catch (NotDoneException e) {
      if (e.error() != EtcdError.FUTURE_REV) {
        throw e;
      }
      return run(get.atRevision(revision));
    }
  }

  /// Runs an optimistic transaction, like Go's `concurrency.NewSTM` with serializable snapshot isolation.
  ///
  /// ```java
  /// long visits = keys.transact(tx -> {
  ///   long next = tx.get("visits").map(Long::parseLong).orElse(0L) + 1;
  ///   tx.put("visits", Long.toString(next));
  ///   return next;
  /// });
  /// ```
  ///
  /// The writes are committed together, if none of the keys has changed since the first read. After a conflict or a
  /// compaction, the function runs again, so it should have no other effects. If the function throws, nothing is
  /// written and the caller gets the exception. The server's `--max-txn-ops` (128) limits the number of keys.
  ///
  /// Transactions of one client that conflict on a key take turns. The wait for a turn does not count towards the
  /// timeout as long as the transactions ahead finish.
  ///
  /// @return the result of the attempt that was committed
  /// @throws RequirementFailedException if a condition of [Transaction#require] does not hold
  /// @throws NotDoneException if nothing was written; the timeout applies to all attempts together
  /// @throws UnknownOutcomeException if a commit had no response; it is never sent again, even by [#repeating]
  public <T extends @Nullable Object> T transact(Function<Transaction, T> function) {
    return new TransactionAttempts(this).run(function);
  }

  public PutResult put(String key, String value) {
    return run(Put.of(key, value));
  }

  public PutResult put(Bytes key, Bytes value) {
    return run(Put.of(key, value));
  }

  public DeleteResult delete(String key) {
    return run(Delete.of(key));
  }

  public DeleteResult delete(KeyRange range) {
    return run(Delete.of(range));
  }

  /// Runs the operation and waits for its result.
  ///
  /// @throws RequestException when the operation was not done, or its outcome is unknown
  public <R extends Result> R run(Operation<R> operation) {
    return requests.await(request(operation));
  }

  /// Starts the operation. The future fails with a [RequestException], as [#run] does; its callbacks run on a small
  /// pool of the client, which does no other work.
  public <R extends Result> CompletableFuture<R> submit(Operation<R> operation) {
    return ask(operation).whenCompleteAsync((answer, failure) -> {}, scheduler().results());
  }

  /// Like [#submit], for callbacks of the client itself, which must not block.
  <R extends Result> CompletableFuture<R> ask(Operation<R> operation) {
    return requests.ask(request(operation));
  }

  /// Compacts the history: removes the values that were deleted or overwritten before this revision.
  ///
  /// @param isPhysical whether to wait until the space is free
  public void compact(long revision, boolean isPhysical) {
    ProtoWriter out = new ProtoWriter(16);
    out.number(Pb.CompactionRequest.REVISION, revision);
    out.flag(Pb.CompactionRequest.PHYSICAL, isPhysical);
    requests.await(
        Request.settledBy(
            EtcdError.COMPACTED, true, "etcdserverpb.KV/Compact", out.toByteArray(), in -> true));
  }

  private <R extends Result> Request<R> request(Operation<R> operation) {
    boolean isRead = operation instanceof Get || operation instanceof Txn && ((Txn) operation).isRead();
    String method = operation instanceof Get ? "Range"
        : operation instanceof Put ? "Put" : operation instanceof Delete ? "DeleteRange" : "Txn";
    return Request.of(
        isRead ? Effect.READ : Effect.ONCE,
        "etcdserverpb.KV/" + method,
        KeyMessages.encode(namespace().addTo(operation)),
        in -> namespace().removeFrom(KeyMessages.decode(operation, in)));
  }
}
