package dev.kvorum.server.grpc;

import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.MemoryBudget;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// What all calls have in common, whatever goes over them: who calls, that they are counted and booked, that some want
/// a leader, and that each ends once, whoever ends it.
///
/// Owned by the connection's loop, save for [#end] and [#hasEnded].
abstract class ServedCall<A> extends ServerCall.Listener<byte[]> implements OpenStreams.Ending {
  private static final byte[] NOTHING = {};

  final ServerCall<byte[], A> call;
  final Gate gate;
  final Caller caller;
  private final Metadata headers;
  /// Null until it counts.
  private RpcObserver.@Nullable CallObserver observer;
  private boolean heardAll;
  private boolean lasts;
  private volatile boolean ended;

  ServedCall(ServerCall<byte[], A> call, Metadata headers, Gate gate) {
    this.call = call;
    this.headers = headers;
    this.gate = gate;
    this.caller = CallContext.caller(call, headers);
  }

  /// It counts from now on: a stream at once, any other call when what it asks has been read, as in etcd.
  final void begin() {
    if (observer == null) {
      observer = gate.started(call, headers);
    }
  }

  /// Whether there is memory for it; else it has been refused. From now on it is also when its requests take too much.
  final boolean isBooked() {
    CallAccount account = CallAccount.current();
    if (account != null) {
      account.whenOver(
          () -> {
            begin();
            endNow(Statuses.of(MemoryBudget.refusal()));
          });
    }
    return !ended;
  }

  /// @param request null when the call is a stream
  /// @throws dev.kvorum.api.EtcdException when it is none for this member as it is: a learner, or without a leader
  final void check(@Nullable Object request) {
    gate.check(call, headers, request);
  }

  /// It lasts until the server stops, or its client wants a leader and that is lost for long, if nobody ends it before.
  final void lasts() {
    lasts = true;
    gate.opened(this, headers);
  }

  final void received(byte[] message) {
    if (observer != null) {
      observer.received(message.length);
    }
  }

  final void asked(Object request) {
    if (observer != null) {
      observer.asked(request);
    }
  }

  /// A stream of requests has ended: that is counted as one more.
  final void heardAll() {
    if (!heardAll) {
      heardAll = true;
      received(NOTHING);
    }
  }

  /// Whether requests come as long as the client likes.
  boolean hasManyRequests() {
    return false;
  }

  final void sent(int bytes) {
    if (observer != null) {
      observer.sent(bytes);
    }
  }

  final boolean hasEnded() {
    return ended;
  }

  @Override
  public final void end(Status status) {
    ConnectionLoop.run(caller.home(), () -> endNow(status));
  }

  final void endNow(Status status) {
    if (!ended) {
      ended = true;
      ending(status);
      call.close(status, new Metadata());
      over(status.getCode());
    }
  }

  @Override
  public final void onCancel() {
    gone(Status.Code.CANCELLED);
  }

  /// Also after a failure of ours, upon which gRPC ends the call by itself.
  @Override
  public final void onComplete() {
    gone(Status.Code.UNKNOWN);
  }

  private void gone(Status.Code code) {
    if (!ended) {
      ended = true;
      if (hasManyRequests()) {
        heardAll();
      }
      over(code);
      left();
    }
    released();
  }

  private void over(Status.Code code) {
    if (lasts) {
      gate.streams().closed(this);
    }
    if (observer != null) {
      observer.ended(code.value());
    }
    counted();
  }

  /// Before the status goes out.
  void ending(Status status) {}

  /// It has ended, and been counted.
  void counted() {}

  /// The peer has gone before the call was ended.
  void left() {}

  /// The peer has gone, or has all there was: nothing needs to be held for it any more.
  void released() {}
}
