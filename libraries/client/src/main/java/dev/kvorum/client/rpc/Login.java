package dev.kvorum.client.rpc;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// The token that calls carry, and the login that gets it. Guarded by the cluster's lock.
final class Login {
  static final String METHOD = "etcdserverpb.Auth/Authenticate";

  /// All calls wait for a login, so a member that does not answer must not keep it. The limit doubles after a timeout.
  private static final long TIMEOUT_SECONDS_MIN = 3;
  private static final long TIMEOUT_SECONDS_MAX = 48;
  /// During the pause after a refusal, the source is asked this often for another password.
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final int FETCHES_MAX = 8;
  private static final long REREAD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Cluster cluster;
  private final @Nullable Credentials credentials;
  private final PasswordChoice choice = new PasswordChoice();
  /// Null while there is to be one; empty when none is needed.
  private @Nullable String token;
  private boolean asking;
  /// The calls of the source that have not returned.
  private int fetches;
  private long fetchedNanos;
  private String lastFailure = "";
  private long timeoutSeconds = TIMEOUT_SECONDS_MIN;

  Login(Cluster cluster, @Nullable Credentials credentials) {
    this.cluster = cluster;
    this.credentials = credentials;
    this.token = credentials instanceof Credentials.Token given ? given.token() : null;
  }

  private boolean isPolled() {
    return credentials instanceof Credentials.Supplied supplied && supplied.isPolled();
  }

  private boolean hasPassword() {
    return credentials != null && !(credentials instanceof Credentials.Token);
  }

  /// For a new call. Empty when there is none.
  String token() {
    if (token != null && !token.isEmpty() && isPolled() && System.nanoTime() - fetchedNanos >= REREAD_NANOS) {
      begin(); // calls go on with the present token meanwhile
    }
    return token == null ? "" : token;
  }

  /// Whether a call has to wait until there is a token.
  boolean isAwaitedBy(Exchange exchange) {
    return hasPassword() && token == null && !exchange.method.equals(METHOD);
  }

  String whyWaiting() {
    return "the login has not finished" + (lastFailure.isEmpty() ? "" : ": " + lastFailure);
  }

  /// A server has refused a call that had the token `refused`. @return whether it makes sense to try again
  ///
  /// @param refusal a text that [RetryRules#blamesToken]
  boolean renew(String refused, String refusal) {
    if (!hasPassword()) {
      // A certificate's user gets the present revision of the auth store with each call. A given token keeps its own.
      return token == null && refusal.endsWith(EtcdError.AUTH_OLD_REVISION.message());
    }
    if (refused.equals(token)) {
      token = null;
    }
    return true;
  }

  /// Gets a token, unless that is under way.
  void begin() {
    if (asking) {
      return;
    }
    if (credentials instanceof Credentials.Password password) {
      asking = true;
      send(password);
    } else if (credentials instanceof Credentials.Supplied supplied) {
      asking = true;
      fetch(supplied);
    }
  }

  /// The source is code of the application, so it runs without the lock, and may never return.
  private void fetch(Credentials.Supplied supplied) {
    fetchedNanos = System.nanoTime();
    if (fetches == FETCHES_MAX) {
      sourceFailed(new TimeoutException("the earlier calls of the supplier have not returned"));
      return;
    }
    fetches++;
    long seconds = choice.accepted() == null ? TIMEOUT_SECONDS_MAX : TIMEOUT_SECONDS_MIN;
    CompletableFuture<Credentials.Password> result = new CompletableFuture<>();
    Runnable expire = () -> result.completeExceptionally(new TimeoutException("no result in " + seconds + " s"));
    Future<?> limit = cluster.after(TimeUnit.SECONDS.toNanos(seconds), expire);
    result.whenComplete((password, failure) -> {
      limit.cancel(false);
      locked(failure == null ? () -> send(password) : () -> sourceFailed(failure));
    });
    cluster.tell(false, () -> {
      try {
        result.complete(supplied.source().get());
      } catch (RuntimeException | Error e) {
        result.completeExceptionally(e);
      } finally {
        locked(() -> fetches--);
      }
    });
  }

  private void sourceFailed(Throwable failure) {
    Credentials.Password accepted = choice.accepted();
    if (accepted != null) {
      send(accepted);
    } else {
      refuse(new CallException(GrpcCode.UNAUTHENTICATED, "cannot get the password: " + failure, false, failure));
      endAfter(POLL_NANOS);
    }
  }

  private void send(Credentials.Password supplied) {
    Credentials.Password password = choice.next(supplied, System.nanoTime());
    if (password == null) {
      endAfter(POLL_NANOS);
      return;
    }
    if (token != null && supplied.equals(choice.accepted())) { // a poll has found no change
      endAfter(0);
      return;
    }
    ProtoWriter request = new ProtoWriter(64);
    request.text(Pb.AuthenticateRequest.NAME, password.user());
    request.text(Pb.AuthenticateRequest.PASSWORD, password.password());
    CallOptions options = CallOptions.within(Duration.ofSeconds(timeoutSeconds));
    cluster
        .ask(METHOD, request.toByteArray(), options)
        .whenComplete((response, failure) -> locked(() -> receive(password, response, failure)));
  }

  private void receive(Credentials.Password password, byte @Nullable [] response, @Nullable Throwable failure) {
    try {
      if (response != null) {
        token = tokenIn(response);
        lastFailure = "";
        choice.accept(password);
      } else if (failure instanceof CallException refusal) {
        failed(password, refusal);
      }
    } catch (WireFormatException e) {
      refuse(new CallException(GrpcCode.INTERNAL, "grpc: " + e.getMessage(), false));
    }
    end();
  }

  private void failed(Credentials.Password password, CallException refusal) {
    if (refusal.text().equals(EtcdError.AUTH_NOT_ENABLED.message())) {
      token = "";
    } else if (refusal.code() == GrpcCode.DEADLINE_EXCEEDED) {
      if (refusal.reached()) {
        timeoutSeconds = Math.min(TIMEOUT_SECONDS_MAX, 2 * timeoutSeconds);
        lastFailure = String.valueOf(refusal.getCause() == null ? refusal.text() : refusal.getCause().getMessage());
      }
    } else {
      boolean isWrong = refusal.text().equals(EtcdError.AUTH_FAILED.message());
      if (!isWrong || !choice.refuse(password, System.nanoTime())) {
        refuse(new CallException(refusal.code(), refusal.text(), false, refusal));
      }
    }
  }

  private void refuse(CallException reason) {
    lastFailure = reason.text();
    cluster.refuseWaiting(this::isAwaitedBy, reason);
  }

  private void endAfter(long nanos) {
    cluster.after(nanos, () -> locked(this::end));
  }

  /// If calls still wait for a token, this begins the next login.
  private void end() {
    asking = false;
    cluster.dispatch();
  }

  private void locked(Runnable task) {
    cluster.lock.lock();
    try {
      task.run();
    } finally {
      cluster.lock.unlock();
    }
  }

  private static String tokenIn(byte[] response) throws WireFormatException {
    ProtoReader in = new ProtoReader(response);
    String token = "";
    while (in.find(Pb.AuthenticateResponse.TOKEN)) {
      token = in.text();
    }
    return token;
  }
}
