package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// A call with one message each way, through all attempts that it takes.
///
/// A lease renewal is answered by its first response, and is half-closed only then. The server has until the deadline
/// to end that stream, because it counts a stream that the client resets as a failed call.
final class UnaryCall {
  private final Cluster cluster;
  private final String method;
  /// With its prefix.
  private final byte[] request;
  private final CallOptions options;
  private final long deadlineNanos;
  private final CompletableFuture<byte[]> answer = new CompletableFuture<>();

  private @Nullable Future<?> limit;
  private int attempts;
  /// Whether an attempt that has failed may have been acted on.
  private boolean reached;
  private @Nullable Attempt current;
  private @Nullable CallException lastFailure;
  private boolean urgent;
  private boolean settled;

  UnaryCall(Cluster cluster, String method, byte[] request, CallOptions options) {
    this.cluster = cluster;
    this.method = method;
    this.request = Outgoing.framed(request);
    this.options = options;
    this.deadlineNanos = System.nanoTime() + (options.patience() == null ? 0 : options.patience().toNanos());
  }

  CompletableFuture<byte[]> ask() {
    int bytesMax = cluster.settings().sendBytesMax();
    int bytes = request.length - Outgoing.PREFIX_BYTES;
    if (bytes > bytesMax) {
      answer.completeExceptionally(Cluster.tooLarge(bytes, bytesMax));
      return answer;
    }
    cluster.lock.lock();
    try {
      if (options.patience() != null) {
        limit = cluster.deadline(options.patience().toNanos(), this::expire);
      }
      attempt();
    } finally {
      cluster.lock.unlock();
    }
    answer.whenComplete((response, failure) -> cancelIfSo());
    return answer;
  }

  void attempt() {
    cluster.lock.lock();
    try {
      cluster.wake(this);
      if (!settled) {
        current = new Attempt();
        urgent = current.isUrgent();
        cluster.begin(current);
      }
    } finally {
      cluster.lock.unlock();
    }
  }

  private void expire() {
    cluster.lock.lock();
    try {
      if (current != null) {
        current.expire();
      }
      // between two attempts
      giveUp(new CallException(GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded", reached));
    } finally {
      cluster.lock.unlock();
    }
  }

  private void cancelIfSo() {
    if (answer.isCancelled()) {
      cluster.lock.lock();
      try {
        settled = true;
        cancelLimit();
        if (current != null) {
          current.end(new CallException(GrpcCode.CANCELED, "context canceled", true), true);
        }
      } finally {
        cluster.lock.unlock();
      }
    }
  }

  private void cancelLimit() {
    if (limit != null) {
      limit.cancel(false);
    }
  }

  private void failed(Attempt attempt, CallException why) {
    reached |= why.reached();
    int endpoints = cluster.endpoints().size();
    boolean again =
        RetryRules.blamesToken(why.text())
            ? cluster.login().renew(attempt.token(), why.text())
            : !cluster.isOnDemand() && RetryRules.allow(method, options.isOnce(), why, endpoints);
    boolean isExpired =
        why.code() == GrpcCode.DEADLINE_EXCEEDED && limit != null && System.nanoTime() - deadlineNanos >= 0;
    if (again && !isExpired && ++attempts < RetryRules.ATTEMPTS_MAX) {
      lastFailure = why;
      cluster.rest(this, RetryRules.waitNanos(attempts, endpoints));
    } else {
      giveUp(why);
    }
  }

  /// A timeout also names the failure of the attempt before.
  private void giveUp(CallException why) {
    if (settled) {
      return;
    }
    Throwable cause = why.getCause();
    if (why.code() == GrpcCode.DEADLINE_EXCEEDED && lastFailure != null) {
      String present = cause == null ? "" : cause.getMessage() + "; ";
      cause = new IOException(present + "the last attempt failed: " + lastFailure.text(), cause);
    } else if (why.reached() == reached) {
      settle(null, why);
      return;
    }
    settle(null, new CallException(why.code(), why.text(), reached, cause));
  }

  /// Completes the call on another thread, so that the caller's code cannot block the connection's reader.
  private void settle(byte @Nullable [] response, @Nullable CallException failure) {
    if (settled) {
      return;
    }
    settled = true;
    if (current == null) {
      cancelLimit();
    }
    cluster.tell(
        urgent,
        () -> {
          if (failure != null) {
            answer.completeExceptionally(failure);
          } else {
            answer.complete(response);
          }
        });
  }

  private final class Attempt extends Exchange {
    private byte @Nullable [] response;

    Attempt() {
      super(UnaryCall.this.cluster, UnaryCall.this.method, UnaryCall.this.options, UnaryCall.this.deadlineNanos);
      outgoing.add(request);
      if (!method.equals(RENEWAL)) {
        outgoing.finish();
      }
    }

    @Override
    void received(byte[] message) {
      if (response == null) {
        response = message;
        if (method.equals(RENEWAL)) {
          settle(message, null);
          outgoing.finish();
          flush();
        }
      } else {
        String text =
            "cardinality violation: expected <EOF> for non server-streaming RPCs, but received another message";
        end(new CallException(GrpcCode.INTERNAL, text, true), true);
      }
    }

    @Override
    void ended(@Nullable CallException why) {
      current = null;
      if (settled) {
        cancelLimit();
      } else if (why != null) {
        failed(this, why);
      } else if (response == null && method.equals(RENEWAL)) {
        failed(this, new CallException(GrpcCode.UNAVAILABLE, "the server ended the stream without a response", true));
      } else if (response == null) {
        String text = "cardinality violation: received no response message from non-server-streaming RPC";
        settle(null, new CallException(GrpcCode.INTERNAL, text, true));
      } else {
        settle(response, null);
      }
    }

    @Override
    boolean isUnary() {
      return true;
    }

    @Override
    void sent() {}

    @Override
    boolean isFull() {
      return false;
    }
  }
}
