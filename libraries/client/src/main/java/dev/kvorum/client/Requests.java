package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.client.rpc.Backoff;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.Calls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Asks the cluster, and asks again where that can do no harm, until an answer comes or patience ends.
///
/// What may be repeated is given a part of the time for each try, so that a member which does not answer costs only
/// that part: the next try goes to another. What may not is asked a second time only if the first was surely not done.
///
/// @param patience for one request with all its tries
/// @param repeatsWrites whether its user takes it that a write may be done twice
/// @param isClosed once the client is, for whatever goes on by itself
/// @param telemetry null for a client without a log and listeners
record Requests(
    Calls calls, Scheduler scheduler, Duration patience, boolean repeatsWrites, AtomicBoolean isClosed,
    Namespace namespace, @Nullable Telemetry telemetry, TransactionQueues transactions) {
  static final String CLOSED = "the client is closed";

  private static final long TRY_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int TRIES = 4;

  Requests(Calls calls, Scheduler scheduler, Duration patience) {
    this(calls, scheduler, patience, null);
  }

  Requests(Calls calls, Scheduler scheduler, Duration patience, @Nullable Telemetry telemetry) {
    this(calls, scheduler, patience, false, new AtomicBoolean(), Namespace.ROOT, telemetry, new TransactionQueues());
  }

  Requests in(Namespace other) {
    return new Requests(calls, scheduler, patience, repeatsWrites, isClosed, other, telemetry, transactions);
  }

  Requests within(Duration limit) {
    return new Requests(calls, scheduler, limit, repeatsWrites, isClosed, namespace, telemetry, transactions);
  }

  Requests repeatingWrites() {
    return new Requests(calls, scheduler, patience, true, isClosed, namespace, telemetry, transactions);
  }

  Requests onlyOnce() {
    return new Requests(calls, scheduler, patience, false, isClosed, namespace, telemetry, transactions);
  }

  /// @return fails with a [RequestException]
  <R> CompletableFuture<R> ask(Request<R> request) {
    Asking<R> asking = new Asking<>(repeatsWrites ? request.repeatable() : request);
    if (telemetry != null && telemetry.hasListeners()) {
      asking.reportTo(telemetry);
    }
    asking.ask();
    return asking.answer;
  }

  /// Asks and waits for the answer.
  ///
  /// @throws RequestException when there is none
  <R> R await(Request<R> request) {
    if (Thread.currentThread().isInterrupted()) {
      throw new NotDoneException(GrpcCode.CANCELED, "interrupted before the request was sent");
    }
    CompletableFuture<R> answer = ask(request);
    try {
      return scheduler.await(answer);
    } catch (ExecutionException e) {
      throw asOfHere(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      answer.cancel(false);
      throw unanswered(request, GrpcCode.CANCELED, "interrupted while waiting for an answer", e);
    } catch (TimeoutException e) {
      answer.cancel(false);
      throw unanswered(request, GrpcCode.DEADLINE_EXCEEDED, String.valueOf(e.getMessage()), e);
    }
  }

  private static RequestException unanswered(Request<?> request, GrpcCode code, String message, Exception cause) {
    return request.effect() == Request.Effect.READ
        ? new NotDoneException(code, message, cause)
        : new UnknownOutcomeException(code, message, cause);
  }

  /// For methods that declare [InterruptedException]: reports a request that an interrupt has ended in that way.
  static void throwIfInterrupted(RequestException failure) throws InterruptedException {
    if (Thread.interrupted()) {
      InterruptedException interrupted = new InterruptedException();
      interrupted.initCause(failure);
      throw interrupted;
    }
  }

  /// Runs a release even if the thread's interrupt status is set, as it is in the cleanup after an interrupt. The
  /// status is kept. A new interrupt ends the wait for the release.
  static void despitePendingInterrupt(Runnable release) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      release.run();
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Sends one attempt.
  CompletableFuture<byte[]> send(String method, byte[] message, CallOptions options) {
    if (isClosed.get()) {
      return CompletableFuture.failedFuture(new CallException(GrpcCode.CANCELED, CLOSED, false));
    }
    return calls.ask(method, message, options);
  }

  /// The same failure, with the stack trace of the waiting thread.
  private static RuntimeException asOfHere(@Nullable Throwable thrown) {
    if (!(thrown instanceof RequestException)) {
      return new IllegalStateException(thrown);
    }
    RequestException failure = (RequestException) thrown;
    return failure instanceof NotDoneException
        ? new NotDoneException(failure.code(), failure.text(), failure)
        : new UnknownOutcomeException(failure.code(), failure.text(), failure);
  }

  /// One request across its attempts, which run one at a time.
  private final class Asking<R> {
    private final Request<R> request;
    private final CompletableFuture<R> answer = new CompletableFuture<>();
    private final long startNanos = scheduler.nanos();
    private final long deadlineNanos = startNanos + patience.toNanos();
    private int tries;
    /// Whether an earlier try may have been done.
    private boolean mayBeDone;

    Asking(Request<R> request) {
      this.request = request;
    }

    void reportTo(Telemetry receiver) {
      answer.whenComplete(
          (result, failure) -> receiver.completed(request, failure, tries, scheduler.nanos() - startNanos));
    }

    void ask() {
      if (answer.isDone()) {
        return;
      }
      long leftNanos = Math.max(1, deadlineNanos - scheduler.nanos());
      long tryNanos = request.effect() == Request.Effect.ONCE ? leftNanos
          : Math.min(leftNanos, Math.max(TRY_NANOS_MIN, patience.toNanos() / TRIES));
      tries++;
      send(request.method(), request.message(), CallOptions.within(Duration.ofNanos(tryNanos)).once())
          .whenComplete(this::heard);
    }

    /// Every failure here must complete the request, because a caller waits for it.
    private void heard(byte @Nullable [] message, @Nullable Throwable thrown) {
      try {
        judge(message, thrown);
      } catch (RuntimeException e) {
        answer.completeExceptionally(e);
      }
    }

    private void judge(byte @Nullable [] message, @Nullable Throwable thrown) {
      if (message != null) {
        decode(message);
        return;
      }
      CallException failure = thrown == null ? null : Verdict.callException(thrown);
      if (failure == null) {
        answer.completeExceptionally(new IllegalStateException("a call has failed", thrown));
        return;
      }
      if (mayBeDone && request.settled() != null && request.settled().message().equals(failure.text())) {
        answer.complete(request.done());
        return;
      }
      judge(failure);
    }

    private void decode(byte[] message) {
      try {
        answer.complete(request.decoder().decode(new ProtoReader(message)));
      } catch (WireFormatException e) {
        answer.completeExceptionally(
            Verdict.exception(Verdict.unreadable(e), request.effect() == Request.Effect.READ, true));
      }
    }

    private void judge(CallException failure) {
      Verdict verdict = Verdict.of(failure, request.message().length);
      mayBeDone |= verdict == Verdict.LOST || verdict == Verdict.BROKEN;
      boolean again =
          verdict == Verdict.NOT_NOW || verdict == Verdict.LOST && request.effect() != Request.Effect.ONCE;
      long pauseNanos = Backoff.nanos(tries, scheduler.random());
      if (again && scheduler.nanos() + pauseNanos < deadlineNanos) {
        if (telemetry != null) {
          telemetry.retrying(request.method(), failure.text());
        }
        scheduler.afterNonBlocking(pauseNanos, this::ask);
      } else {
        answer.completeExceptionally(
            Verdict.exception(failure, request.effect() == Request.Effect.READ, mayBeDone));
      }
    }
  }
}
