package dev.kvorum.client.rpc;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The token that calls carry, and how it is got. Guarded by the cluster's lock.
final class Login {
  static final String METHOD = "etcdserverpb.Auth/Authenticate";

  /// All calls wait for a login, so a member that does not answer must not keep it. The limit doubles after a timeout.
  private static final long TIMEOUT_SECONDS_MIN = 3;
  private static final long TIMEOUT_SECONDS_MAX = 48;

  private final Cluster cluster;
  /// Null when there is nothing to log in with.
  private final Credentials.@Nullable Password password;
  /// Null while there is to be one; empty when none is needed.
  private @Nullable String token;
  private boolean asking;
  private String lastFailure = "";
  private long timeoutSeconds = TIMEOUT_SECONDS_MIN;

  Login(Cluster cluster, @Nullable Credentials credentials) {
    this.cluster = cluster;
    this.password = credentials instanceof Credentials.Password ? (Credentials.Password) credentials : null;
    this.token = credentials instanceof Credentials.Token ? ((Credentials.Token) credentials).token() : null;
  }

  /// Empty when there is none.
  String token() {
    return token == null ? "" : token;
  }

  /// Whether a call has to wait until there is a token.
  boolean isAwaitedBy(Exchange exchange) {
    return password != null && token == null && !exchange.method.equals(METHOD);
  }

  String whyWaiting() {
    return "the login has not finished" + (lastFailure.isEmpty() ? "" : ": " + lastFailure);
  }

  /// A server has refused a call that had the token `refused`. @return whether it makes sense to try again
  ///
  /// @param refusal a text that [RetryRules#blamesToken]
  boolean renew(String refused, String refusal) {
    if (password == null) {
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
    if (asking || password == null) {
      return;
    }
    asking = true;
    ProtoWriter request = new ProtoWriter(64);
    request.text(Pb.AuthenticateRequest.NAME, password.user());
    request.text(Pb.AuthenticateRequest.PASSWORD, password.password());
    CallOptions options = CallOptions.within(Duration.ofSeconds(timeoutSeconds));
    cluster.ask(METHOD, request.toByteArray(), options).whenComplete(this::end);
  }

  private void end(byte @Nullable [] response, @Nullable Throwable failure) {
    cluster.lock.lock();
    try {
      asking = false;
      if (response != null) {
        token = tokenIn(response);
        lastFailure = "";
      } else if (failure instanceof CallException refusal) {
        if (refusal.text().equals(EtcdError.AUTH_NOT_ENABLED.message())) {
          token = "";
        } else if (refusal.code() == GrpcCode.DEADLINE_EXCEEDED) {
          if (refusal.reached()) {
            timeoutSeconds = Math.min(TIMEOUT_SECONDS_MAX, 2 * timeoutSeconds);
            lastFailure = String.valueOf(refusal.getCause() == null ? refusal.text() : refusal.getCause().getMessage());
          }
        } else {
          cluster.refuseWaiting(
              this::isAwaitedBy, new CallException(refusal.code(), refusal.text(), false, refusal));
        }
      }
      cluster.dispatch();
    } catch (WireFormatException e) {
      cluster.refuseWaiting(this::isAwaitedBy, new CallException(GrpcCode.INTERNAL, "grpc: " + e.getMessage(), false));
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
