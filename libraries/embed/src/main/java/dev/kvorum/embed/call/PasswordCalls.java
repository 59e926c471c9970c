package dev.kvorum.embed.call;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateResponse;
import dev.kvorum.client.Scheduler;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.client.rpc.RetryRules;
import dev.kvorum.embed.scheduling.ClusterScheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Adds a user's token to calls. It logs in before the first call, and again when a member refuses the token.
/// Thread-safe.
final class PasswordCalls implements Calls {
  private static final String AUTHENTICATE = "etcdserverpb.Auth/Authenticate";
  private static final CallOptions LOGIN_OPTIONS = CallOptions.within(Duration.ofSeconds(15));

  private final Calls calls;
  private final Scheduler scheduler;
  private final byte[] loginRequest;
  /// The latest login, or null if there must be a new one. The token is empty while authentication is disabled.
  private @Nullable CompletableFuture<String> login;

  PasswordCalls(Calls calls, Scheduler scheduler, String user, String password) {
    this.calls = calls;
    this.scheduler = scheduler;
    this.loginRequest = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build().toByteArray();
  }

  @Override
  public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
    CompletableFuture<String> used = token();
    return askWith(used, method, request, options)
        .exceptionallyCompose(
            failure -> {
              if (!(cause(failure) instanceof CallException refusal && RetryRules.blamesToken(refusal.text()))) {
                return CompletableFuture.failedFuture(failure);
              }
              discard(used);
              return askWith(token(), method, request, options);
            });
  }

  private CompletableFuture<byte[]> askWith(
      CompletableFuture<String> token, String method, byte[] request, CallOptions options) {
    return token.thenCompose(text -> calls.ask(method, request, withToken(options, text)));
  }

  /// Waits for the login.
  @Override
  public CallStream open(String method, CallOptions options) {
    CompletableFuture<String> token = token();
    LocalStream failed = new LocalStream(scheduler);
    try {
      scheduler.pause(ClusterScheduler.NO_TIMEOUT, token);
      return calls.open(method, withToken(options, token.join()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      failed.end(LocalCalls.cancelled(false));
    } catch (CompletionException e) {
      failed.end(loginFailure(e));
    }
    return failed;
  }

  private static CallOptions withToken(CallOptions options, String token) {
    if (token.isEmpty()) {
      return options;
    }
    Map<String, String> metadata = new HashMap<>(options.metadata());
    metadata.put("token", token);
    return new CallOptions(options.patience(), metadata, options.isOnce());
  }

  private synchronized CompletableFuture<String> token() {
    if (login == null || login.isCompletedExceptionally()) {
      login = calls.ask(AUTHENTICATE, loginRequest, LOGIN_OPTIONS).handle(PasswordCalls::readToken);
    }
    return login;
  }

  private static String readToken(byte @Nullable [] response, @Nullable Throwable failure) {
    if (failure != null) {
      CallException refusal = loginFailure(failure);
      if (refusal.text().equals(EtcdError.AUTH_NOT_ENABLED.message())) {
        return "";
      }
      throw new CompletionException(refusal);
    }
    try {
      return AuthenticateResponse.parseFrom(response).getToken();
    } catch (InvalidProtocolBufferException e) {
      throw new CompletionException(e);
    }
  }

  /// The call that waited for the login has reached no member.
  private static CallException loginFailure(Throwable failure) {
    return cause(failure) instanceof CallException refusal
        ? new CallException(refusal.code(), refusal.text(), false, refusal)
        : new CallException(GrpcCode.INTERNAL, "the login has failed", false, failure);
  }

  private static @Nullable Throwable cause(Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  private synchronized void discard(CompletableFuture<String> refused) {
    if (login == refused) {
      login = null;
    }
  }

  @Override
  public boolean renewToken(String refusal) {
    boolean isBlamed = RetryRules.blamesToken(refusal);
    if (isBlamed) {
      discard(token());
    }
    return isBlamed;
  }

  @Override
  public void close() {
    calls.close();
  }
}
