package dev.kvorum.client;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// One renewal of a lease, on a stream of its own. The stream stays open until the response has arrived, because etcd's
/// `grpc-proxy` drops the renewal when the client half-closes the stream.
final class LeaseRenewal {
  static final String METHOD = "etcdserverpb.Lease/LeaseKeepAlive";
  private static final Duration END_TIMEOUT = Duration.ofMillis(100);

  private LeaseRenewal() {}

  /// Like [Calls#ask].
  ///
  /// @param options must have a timeout
  static CompletableFuture<byte[]> ask(Calls calls, Timer timer, byte[] request, CallOptions options) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    timer.after(
        0,
        () -> {
          try {
            response.complete(exchangeWithValidToken(calls, request, options));
          } catch (CallException | RuntimeException e) {
            response.completeExceptionally(e);
          }
        });
    return response;
  }

  private static byte[] exchangeWithValidToken(Calls calls, byte[] request, CallOptions options) throws CallException {
    try {
      return exchange(calls, request, options);
    } catch (CallException e) {
      if (!calls.renewToken(e.text())) {
        throw e;
      }
      return exchange(calls, request, options);
    }
  }

  private static byte[] exchange(Calls calls, byte[] request, CallOptions options) throws CallException {
    try (CallStream stream = calls.open(METHOD, options)) {
      stream.send(request);
      byte[] response = stream.next();
      if (response == null) {
        throw new CallException(GrpcCode.UNAVAILABLE, "the server ended the stream without a response", true);
      }
      stream.finish();
      awaitEnd(stream);
      return response;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CallException(GrpcCode.UNAVAILABLE, "interrupted while a lease was renewed", true, e);
    }
  }

  /// Lets the server end the stream. A server counts a stream that the client resets as a failed call.
  private static void awaitEnd(CallStream stream) throws InterruptedException {
    try {
      stream.next(END_TIMEOUT);
    } catch (CallException e) {
      // the lease is renewed, however the stream ends
    }
  }
}
