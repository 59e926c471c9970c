package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.client.Request.Effect;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Reads and writes keys. Any thread may use it; calls wait for their answer, [#submit] does not.
///
/// Reads are repeated until [Settings#patience] ends. A write is sent a second time only if the first was surely
/// not done, so that it may end with an [UnknownOutcomeException]: a repeated put could undo what somebody else has
/// written in between. Where that cannot be, or does not matter, use [#repeating].
public final class Keys {
  private final Requests requests;

  Keys(Requests requests) {
    this.requests = requests;
  }

  /// The same with another patience.
  public Keys within(Duration patience) {
    return new Keys(requests.within(patience));
  }

  /// The same with writes that are repeated until an answer comes, and so may be done twice: for keys that only this
  /// client writes, and for transactions whose conditions let them change something only once.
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

  /// Does what is asked, and waits for it.
  ///
  /// @throws RequestException when that was not done, or nobody can say
  public <R extends Result> R run(Operation<R> operation) {
    return requests.await(request(operation));
  }

  /// Does what is asked. The answer fails with a [RequestException], as [#run] does; its callbacks run on a
  /// small pool of the client, which does no other work.
  public <R extends Result> CompletableFuture<R> submit(Operation<R> operation) {
    return ask(operation).whenCompleteAsync((answer, failure) -> {}, scheduler().results());
  }

  /// Like [#submit], for callbacks of the client itself, which must not block.
  <R extends Result> CompletableFuture<R> ask(Operation<R> operation) {
    return requests.ask(request(operation));
  }

  /// Forgets all revisions before this one: what was deleted or written over by then.
  ///
  /// @param isPhysical whether to wait until the space is free
  public void compact(long revision, boolean isPhysical) {
    ProtoWriter out = new ProtoWriter(16);
    out.number(1, revision);
    out.flag(2, isPhysical);
    requests.await(
        Request.settledBy(
            EtcdError.COMPACTED, true, "etcdserverpb.KV/Compact", out.toByteArray(), in -> true));
  }

  private static <R extends Result> Request<R> request(Operation<R> operation) {
    boolean isRead = operation instanceof Get || operation instanceof Txn && ((Txn) operation).isRead();
    String method = operation instanceof Get ? "Range"
        : operation instanceof Put ? "Put" : operation instanceof Delete ? "DeleteRange" : "Txn";
    return Request.of(
        isRead ? Effect.READ : Effect.ONCE,
        "etcdserverpb.KV/" + method,
        KeyMessages.encode(operation),
        in -> KeyMessages.decode(operation, in));
  }
}
