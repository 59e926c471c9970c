package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import dev.kvorum.server.gateway.JsonClient;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.testing.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// One member behind a proxy with a small memory budget.
final class ProxiedMember implements AutoCloseable {
  static final int BUDGET_BYTES = 8 << 20;

  final MemoryBudget memory = new MemoryBudget(BUDGET_BYTES);
  private final EventLoops loops = new EventLoops(2);
  private final Kvorum server = Kvorum.start();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final GrpcProxy proxy;

  ProxiedMember(String... flags) throws Exception {
    int port = server.listen().getFirst().getPort();
    proxy = new GrpcProxy(TestProxy.config(port, flags), loops, Connections.unlimited(), memory);
    proxy.start();
  }

  EmbeddedMember member() {
    return server.members().getFirst();
  }

  /// Writes past the proxy.
  ///
  /// @return the revision
  long put(String key, int valueBytes) {
    return member().client().keys().put(key, "v".repeat(valueBytes)).revision();
  }

  /// Starts a call on a connection of its own.
  <Q, A> Call<Q, A> call(MethodDescriptor<Q, A> method) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(proxy.address())
            .usePlaintext()
            .flowControlWindow(64 * 1024)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    channels.add(channel);
    return new Call<>(channel.newCall(method, CallOptions.DEFAULT));
  }

  String page(String path) throws Exception {
    try (JsonClient client = new JsonClient("http://127.0.0.1:" + proxy.address().getPort())) {
      return client.ask(path, "").body();
    }
  }

  long memberMetric(String name) throws Exception {
    String line = page("/metrics").lines().filter(one -> one.startsWith(name + " ")).findFirst().orElseThrow();
    return Long.parseLong(line.substring(name.length() + 1));
  }

  void assertNoProtectionHasActed() {
    assertThat(Stream.of(Protection.values()).filter(protection -> memory.actions(protection) > 0)).isEmpty();
  }

  /// Also checks that the calls leave no charge behind.
  @Override
  public void close() {
    try {
      channels.forEach(ManagedChannel::shutdownNow);
      Await.equal(0L, memory::usedBytes);
    } finally {
      proxy.stop();
      server.close();
      loops.end();
    }
  }

  /// A call that reads only the responses that a test asks for.
  static final class Call<Q, A> {
    final CompletableFuture<Status> status = new CompletableFuture<>();
    private final BlockingQueue<A> responses = new LinkedBlockingQueue<>();
    private final ClientCall<Q, A> call;

    private Call(ClientCall<Q, A> call) {
      this.call = call;
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(A response) {
              responses.add(response);
            }

            @Override
            public void onClose(Status end, Metadata trailers) {
              status.complete(end);
            }
          },
          new Metadata());
    }

    Call<Q, A> send(Q request) {
      call.sendMessage(request);
      return this;
    }

    Call<Q, A> sendLast(Q request) {
      call.sendMessage(request);
      call.halfClose();
      return this;
    }

    void readAll() {
      call.request(Integer.MAX_VALUE);
    }

    A next() throws InterruptedException {
      call.request(1);
      return Objects.requireNonNull(responses.poll(20, TimeUnit.SECONDS), () -> "no response: " + status);
    }

    Status end() throws Exception {
      return status.get(20, TimeUnit.SECONDS);
    }
  }
}
