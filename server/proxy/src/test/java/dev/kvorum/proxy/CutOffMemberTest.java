package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.server.net.EventLoops;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// What the clients of a member that is cut off receive, directly and through a proxy.
class CutOffMemberTest {
  private static final String PYTHON = "grpc-python/1.70.0";
  private static final String SENT_AWAY = "etcdserver: this member cannot reach a leader";

  private final EventLoops loops = new EventLoops(1);
  private final List<GrpcProxy> proxies = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Kvorum cluster = Kvorum.builder().members(3).start();

  @AfterEach
  void stop() throws Exception {
    for (ManagedChannel channel : channels) {
      channel.shutdownNow().awaitTermination(20, TimeUnit.SECONDS);
    }
    proxies.forEach(GrpcProxy::stop);
    cluster.close();
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /// A watch that is never opened again.
  private static final class Received implements StreamObserver<WatchResponse> {
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    @Override
    public void onNext(WatchResponse response) {
      if (response.getEventsCount() == 0) {
        lines.add(response.getCreated() ? "created" : "no event");
      }
      response.getEventsList().forEach(event -> lines.add(event.getKv().getValue().toStringUtf8()));
    }

    @Override
    public void onError(Throwable why) {
      lines.add(String.valueOf(Status.fromThrowable(why).getDescription()));
    }

    @Override
    public void onCompleted() {
      lines.add("completed");
    }

    @Nullable String next() throws InterruptedException {
      return lines.poll(1, TimeUnit.MINUTES);
    }
  }

  /// @param agent null for the plain agent of grpc-java
  private Received watch(int port, @Nullable String agent, String key) throws InterruptedException {
    return watch(NettyChannelBuilder.forAddress("127.0.0.1", port).userAgent(agent), key);
  }

  private Received watch(NettyChannelBuilder builder, String key) throws InterruptedException {
    ManagedChannel channel = builder.usePlaintext().build();
    channels.add(channel);
    Received received = new Received();
    WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    WatchGrpc.newStub(channel).watch(received).onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    assertThat(received.next()).isEqualTo("created");
    return received;
  }

  @Test
  void onlyAKnownClientSeesTheEndOfItsStream() throws Exception {
    EmbeddedMember leader = cluster.leader();
    EmbeddedMember victim = cluster.members().stream().filter(one -> one.id() != leader.id()).findFirst().orElseThrow();
    int port = victim.listen().getPort();
    GrpcProxy proxy = TestProxy.start(port, loops);
    proxies.add(proxy);
    victim.client().keys().put("k", "before");
    Received unknown = watch(port, PYTHON, "k");
    Received proxied = watch(proxy.address().getPort(), PYTHON, "k");
    victim.client().keys().put("other", "1");
    victim.client().keys().compact(victim.client().keys().put("other", "2").revision(), true);
    Received java = watch(port, null, "k");
    Metadata promise = new Metadata();
    promise.put(Metadata.Key.of("kvorum-resumes", Metadata.ASCII_STRING_MARSHALLER), "true");
    ClientInterceptor promising = MetadataUtils.newAttachHeadersInterceptor(promise);
    Received known = watch(NettyChannelBuilder.forAddress("127.0.0.1", port).intercept(promising), "k");

    victim.cutOff();
    assertThat(known.next()).isEqualTo(SENT_AWAY);
    leader.client().keys().put("k", "during");
    victim.reconnect();

    assertThat(List.of(unknown.next(), java.next(), proxied.next())).containsOnly("during");
    leader.client().keys().put("k", "after");
    assertThat(List.of(unknown.next(), java.next(), proxied.next())).containsOnly("after");
  }

  @Test
  void aProxyMovesItsWatchesToAnotherMember() throws Exception {
    EmbeddedMember leader = cluster.leader();
    EmbeddedMember victim = cluster.members().stream().filter(one -> one.id() != leader.id()).findFirst().orElseThrow();
    int port = victim.listen().getPort();
    String endpoints = "--endpoints=127.0.0.1:" + port + ",127.0.0.1:" + leader.listen().getPort();
    GrpcProxy proxy = TestProxy.start(port, loops, endpoints);
    proxies.add(proxy);
    List<Received> watches = new ArrayList<>();
    for (int i = 0; i < 6; i++) { // on the members in turn
      watches.add(watch(proxy.address().getPort(), PYTHON, "k" + i));
    }

    victim.cutOff();

    for (int i = 0; i < watches.size(); i++) {
      leader.client().keys().put("k" + i, "during");
      assertThat(watches.get(i).next()).isEqualTo("during");
    }
  }

  @Test
  void anOrderingProxyGivesNoStaleAnswerToATxnWithoutOperations() throws Exception {
    EmbeddedMember leader = cluster.leader();
    EmbeddedMember victim = cluster.members().stream().filter(one -> one.id() != leader.id()).findFirst().orElseThrow();
    GrpcProxy proxy =
        TestProxy.start(victim.listen().getPort(), loops, "--experimental-serializable-ordering", "--namespace=n/");
    proxies.add(proxy);
    channels.add(NettyChannelBuilder.forAddress(proxy.address()).usePlaintext().build());
    var kv = KVGrpc.newBlockingStub(channels.getLast()).withDeadlineAfter(1, TimeUnit.MINUTES);
    TxnRequest isAbsent =
        TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(ByteString.copyFromUtf8("k"))).build();
    List<TxnRequest> txns = List.of(isAbsent, TxnRequest.getDefaultInstance());
    for (TxnRequest txn : txns) {
      assertThat(kv.txn(txn)).returns(true, TxnResponse::getSucceeded).returns(0, TxnResponse::getResponsesCount);
    }

    victim.cutOff();
    leader.client().keys().put("n/k", "during");
    for (TxnRequest txn : txns) {
      assertThatThrownBy(() -> kv.withDeadlineAfter(300, TimeUnit.MILLISECONDS).txn(txn))
          .isInstanceOf(StatusRuntimeException.class);
    }

    victim.reconnect();
    victim.client().keys().get("n/k");
    assertThat(kv.txn(isAbsent)).returns(false, TxnResponse::getSucceeded).returns(0, TxnResponse::getResponsesCount);
  }
}
