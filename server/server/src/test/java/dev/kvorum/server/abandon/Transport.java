package dev.kvorum.server.abandon;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/// A way to send a request, and to leave before its response.
@FunctionalInterface
public interface Transport {
  /// The deadline of the clients that have one.
  int TIMEOUT_MILLIS = 300;

  /// @param method such as `etcdserverpb.KV/Put`
  record Rpc(String method, Message request, @Nullable String token) {
    public boolean isStreamOfRequests() {
      return method.endsWith("KeepAlive") || method.endsWith("Watch");
    }
  }

  @FunctionalInterface
  interface Client {
    void leave() throws Exception;
  }

  /// @return null if the transport does not offer the method
  @Nullable Client send(Rpc rpc) throws Exception;
}
