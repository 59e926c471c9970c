package dev.kvorum.client.rpc;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Where calls go: one server, or the members of a cluster in turn.
public interface Calls extends AutoCloseable {
  /// Makes a unary call. A lease renewal is one, too, although its method is a stream: it is half-closed only after the
  /// first response, because etcd's `grpc-proxy` drops the renewal otherwise.
  ///
  /// @param method its path, such as `etcdserverpb.KV/Range`
  /// @return the answer, or a [CallException]
  CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options);

  /// Opens a bidirectional stream. It also serves calls with one request and many responses.
  CallStream open(String method, CallOptions options);

  /// Gets a new token for whatever is asked from now on. A call that is refused for its old one does so by itself; this
  /// is for refusals that come within an answer, as a watch has them, or end a stream.
  ///
  /// @return whether another attempt can succeed: with a new token, or for a certificate's user after a change of roles
  default boolean renewToken(String refusal) {
    return false;
  }

  /// Says why there is no connection to any endpoint. Returns null if there is one, and after [#close].
  default @Nullable String connectionFailure() {
    return null;
  }

  /// Ends what is under way, each with CANCELED.
  @Override
  void close();
}
