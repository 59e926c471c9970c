package dev.kvorum.member.concurrency;

import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.watch.WatchHub;
import dev.kvorum.member.watch.WatchSession;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Watches keys with a caller's permissions, on the caller's loop.
final class Changes {
  private final Caller caller;
  private final BooleanSupplier ready;
  private final Consumer<WatchResponse> told;
  private final WatchSession session;
  private boolean closed;

  /// @param ready whether the caller accepts another response now. After false, [#proceed] resumes the delivery.
  Changes(WatchHub hub, Caller caller, BooleanSupplier ready, Consumer<WatchResponse> told) {
    this.caller = caller;
    this.ready = ready;
    this.told = told;
    this.session = hub.open(this::proceed);
    session.client(caller.client());
  }

  /// Watches keys for changes after `revision`.
  ///
  /// @param id the watch ID in the responses
  /// @param rangeEnd empty for a single key
  void follow(long id, Bytes key, Bytes rangeEnd, long revision) {
    session.create(
        WatchCreateRequest.newBuilder()
            .setWatchId(id)
            .setKey(UnsafeByteOperations.unsafeWrap(key.array()))
            .setRangeEnd(UnsafeByteOperations.unsafeWrap(rangeEnd.array()))
            .setStartRevision(revision + 1)
            .setFragment(true) // so that no revision is too large
            .build(),
        caller.login());
  }

  void forget(long id) {
    session.cancel(id);
  }

  /// Any thread.
  void proceed() {
    caller.home().execute(this::tell);
  }

  private void tell() {
    while (!closed && ready.getAsBoolean()) {
      Encoded next = session.poll();
      if (next == null) {
        return;
      }
      told.accept(InnerCalls.parsed(WatchResponse::parseFrom, next));
    }
  }

  /// The error for a watch that was cancelled for a reason other than compaction.
  static EtcdException refusal(WatchResponse last) {
    return EtcdException.of(GrpcCode.UNKNOWN, last.getCancelReason());
  }

  void close() {
    closed = true;
    session.close();
  }
}
