package dev.kvorum.client;

import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.client.rpc.Calls;
import dev.kvorum.client.rpc.Cluster;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.embed.Kvorum;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Calls to a server whose unary responses a test can inspect or replace with a failure.
record InterceptedCalls(Calls calls, Interceptor interceptor) implements Calls {
  interface Interceptor {
    void inspect(String method, byte[] request, byte[] response) throws Exception;
  }

  static Etcd connect(Kvorum server, Interceptor interceptor) {
    Cluster calls = new Cluster(ClusterSettings.of(List.of(Endpoints.of(server))));
    return Etcd.over(new InterceptedCalls(calls, interceptor), Duration.ofSeconds(60));
  }

  @Override
  public CompletableFuture<byte[]> ask(String method, byte[] request, CallOptions options) {
    return calls.ask(method, request, options).thenCompose(response -> {
      try {
        interceptor.inspect(method, request, response);
        return CompletableFuture.completedFuture(response);
      } catch (Exception e) {
        return CompletableFuture.failedFuture(e);
      }
    });
  }

  @Override
  public CallStream open(String method, CallOptions options) {
    return calls.open(method, options);
  }

  @Override
  public void close() {
    calls.close();
  }
}
