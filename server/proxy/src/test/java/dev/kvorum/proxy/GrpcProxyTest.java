package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.ClusterGrpc;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.TestServer;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.gateway.JsonClient;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Ports;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Clients of a cluster, through a proxy in front of it.
class GrpcProxyTest {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final EventLoops loops = new EventLoops(1);
  private final List<GrpcProxy> proxies = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final Kvorum server = Kvorum.start();
  private final InetSocketAddress member = new InetSocketAddress("127.0.0.1", server.listen().getFirst().getPort());

  @AfterEach
  void stop() throws Exception {
    for (ManagedChannel channel : channels) {
      channel.shutdownNow().awaitTermination(20, TimeUnit.SECONDS);
    }
    proxies.forEach(GrpcProxy::stop);
    server.close();
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private Channel to(InetSocketAddress address) {
    ManagedChannel channel = NettyChannelBuilder.forAddress(address).usePlaintext().build();
    channels.add(channel);
    return channel;
  }

  private Channel through(String... flags) throws Exception {
    GrpcProxy proxy = TestProxy.start(member.getPort(), loops, flags);
    proxies.add(proxy);
    return to(proxy.address());
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  private static List<String> keys(Channel channel) {
    RangeRequest all = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
    RangeResponse answer = KVGrpc.newBlockingStub(channel).withWaitForReady().range(all);
    return answer.getKvsList().stream().map(kv -> kv.getKey().toStringUtf8()).toList();
  }

  @Test
  void theMetricsPortServesWhenThereIsNoMemoryForMoreClients() throws Exception {
    MemoryBudget memory = new MemoryBudget(1 << 20);
    memory.countConnection(memory.plan().connectionBytesMax());
    String metrics = "http://127.0.0.1:" + Ports.reserve();
    ProxyConfig config = TestProxy.config(member.getPort(), "--metrics-addr=" + metrics);
    GrpcProxy proxy = new GrpcProxy(config, loops, Connections.unlimited(), memory);
    proxies.add(proxy);
    proxy.start();

    assertThatThrownBy(() -> KVGrpc.newBlockingStub(to(proxy.address())).put(put("a")))
        .hasMessageContaining("UNAVAILABLE");
    try (InputStream page = URI.create(metrics + "/metrics").toURL().openStream()) {
      assertThat(page).asString(StandardCharsets.UTF_8).contains("process_open_fds");
    }
  }

  @Test
  void callsWaitForTheFirstMemberThatCanBeReached(@TempDir Path directory) throws Exception {
    // unlike an embedded member, it can be bound and not serve yet
    EtcdServer starting = EtcdServer.start(TestServer.config(directory), (what, cause) -> {});
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      int late = starting.clientAddresses().getFirst().getPort();
      Channel channel = through("--endpoints=127.0.0.1:" + silent.getLocalPort() + ",127.0.0.1:" + late);
      var kv = KVGrpc.newFutureStub(channel);
      var puts = List.of(kv.put(put("a")), kv.put(put("b")));
      assertThatThrownBy(() -> kv.withDeadlineAfter(200, TimeUnit.MILLISECONDS).put(put("impatient")).get())
          .hasMessageContaining("DEADLINE_EXCEEDED");
      // the proxy answers this itself, behind what was said before
      ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance());
      starting.whenReady().get(30, TimeUnit.SECONDS);
      starting.serveClients();
      for (var put : puts) {
        put.get(20, TimeUnit.SECONDS);
      }
      assertThat(keys(channel)).containsExactly("a", "b");
    } finally {
      starting.stop();
    }
  }

  @Test
  void withoutAMemberAndADeadlineAPutAndARenewalWaitAndAStatusCallIsRefusedAsByEtcdsProxy() throws Exception {
    Channel channel = through("--endpoints=127.0.0.1:" + Ports.reserve());
    var put = KVGrpc.newFutureStub(channel).put(put("a"));
    var renewal =
        ClientCalls.futureUnaryCall(
            channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT),
            LeaseKeepAliveRequest.newBuilder().setID(1).build());
    var status = MaintenanceGrpc.newFutureStub(channel).status(StatusRequest.getDefaultInstance());

    assertThatThrownBy(() -> status.get(20, TimeUnit.SECONDS)).hasMessageContaining("UNAVAILABLE");
    assertThatThrownBy(() -> renewal.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
    assertThat(put).isNotDone();
  }

  @Test
  void inspectionIsForwardedOnlyWithoutANamespace() throws Exception {
    KVGrpc.newBlockingStub(to(member)).put(put("outside"));
    var usage = TestProxy.rawMethod("inspectpb.Keyspace/Usage");
    Channel inside = through("--namespace=ns/");
    assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(inside, usage, CallOptions.DEFAULT, new byte[0]))
        .hasMessageContainingAll("UNIMPLEMENTED", "--namespace");
    assertThat(ClientCalls.blockingUnaryCall(through(), usage, CallOptions.DEFAULT, new byte[0]))
        .asString()
        .contains("outside");
  }

  @Test
  void aNamespaceIsAllThatItsClientsSee() throws Exception {
    Channel direct = to(member);
    Channel inside = through("--namespace=ns/");
    KVGrpc.newBlockingStub(direct).put(put("outside"));
    KVGrpc.newBlockingStub(inside).put(put("a"));
    RequestOp op = RequestOp.newBuilder().setRequestPut(put("b")).build();
    KVGrpc.newBlockingStub(inside).txn(TxnRequest.newBuilder().addSuccess(op).build());
    assertThat(keys(inside)).containsExactly("a", "b");
    assertThat(keys(direct)).containsExactly("ns/a", "ns/b", "outside");
    assertThatThrownBy(() -> KVGrpc.newBlockingStub(inside).put(put("")))
        .hasMessage("INVALID_ARGUMENT: etcdserver: key is not provided");
  }

  @Test
  void whatANamespaceCannotReadIsRefused() throws Exception {
    Channel inside = through("--namespace=ns/");
    MethodDescriptor<PutRequest, TxnResponse> confused =
        KVGrpc.getTxnMethod().toBuilder(KVGrpc.getPutMethod().getRequestMarshaller(),
            KVGrpc.getTxnMethod().getResponseMarshaller()).build();
    assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(inside, confused, CallOptions.DEFAULT, put("a")))
        .hasMessageStartingWith("INTERNAL: grpc: error unmarshalling request: ");
  }

  @Test
  void aWatchTellsOfItsNamespaceAlone() throws Exception {
    Channel direct = to(member);
    Channel inside = through("--namespace=ns/");
    LinkedBlockingQueue<WatchResponse> heard = watchAll(inside);
    KVGrpc.newBlockingStub(direct).put(put("outside"));
    KVGrpc.newBlockingStub(direct).put(put("ns/k"));
    WatchResponse event = heard.poll(20, TimeUnit.SECONDS);
    assertThat(event).isNotNull();
    assertThat(event.getEvents(0).getKv().getKey().toStringUtf8()).isEqualTo("k");
  }

  /// A watch of all keys, which has begun.
  private static LinkedBlockingQueue<WatchResponse> watchAll(Channel channel) throws InterruptedException {
    LinkedBlockingQueue<WatchResponse> heard = new LinkedBlockingQueue<>();
    StreamObserver<WatchRequest> watch =
        WatchGrpc.newStub(channel)
            .watch(
                new StreamObserver<>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    heard.add(response);
                  }

                  @Override
                  public void onError(Throwable ended) {}

                  @Override
                  public void onCompleted() {}
                });
    WatchCreateRequest all = WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
    watch.onNext(WatchRequest.newBuilder().setCreateRequest(all).build());
    assertThat(heard.poll(20, TimeUnit.SECONDS)).isNotNull().matches(WatchResponse::getCreated);
    return heard;
  }

  /// Or clients that keep their endpoints up to date would pass it by.
  @Test
  void whoAsksForTheMembersHearsOfTheProxy() throws Exception {
    Channel channel = through("--advertise-client-url=http://proxy:1");
    var members = ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.getDefaultInstance());
    assertThat(members.getMembersList()).hasSize(1);
    assertThat(members.getMembers(0).getClientURLsList()).containsExactly("http://proxy:1");
  }

  @Test
  void proxiesThatKnowEachOtherTellOfAll() throws Exception {
    String[] resolver = {"--resolver-prefix=/proxies", "--resolver-ttl=60", ""};
    List<Channel> both = new ArrayList<>();
    for (String url : List.of("http://a:1", "http://b:1")) {
      resolver[2] = "--advertise-client-url=" + url;
      both.add(through(resolver));
    }
    for (Channel channel : both) {
      var cluster = ClusterGrpc.newBlockingStub(channel);
      MemberListRequest list = MemberListRequest.getDefaultInstance();
      Await.until("both proxies are listed", () -> cluster.memberList(list).getMembersCount() >= 2);
      assertThat(cluster.memberList(list).getMembersList())
          .extracting(member -> member.getClientURLs(0))
          .containsExactly("http://a:1", "http://b:1");
    }
  }

  @Test
  void clientsThatWatchTheSameShareAWatch() throws Exception {
    Channel channel = through();
    List<LinkedBlockingQueue<WatchResponse>> watches = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      watches.add(watchAll(channel));
    }
    for (int i = 0; i < 3; i++) {
      KVGrpc.newBlockingStub(channel).put(put("k" + i));
    }
    for (LinkedBlockingQueue<WatchResponse> heard : watches) {
      hearsAll(heard, 3);
    }
    assertThat(page("/metrics")).as("the member's").contains("\netcd_debugging_mvcc_watch_stream_total 1\n");
    assertThat(page("/proxy/metrics"))
        .contains("\netcd_grpc_proxy_watchers_coalescing_total 4\n")
        .containsPattern("\ngrpc_server_handled_total.*OK.*Put.* 3\n");
  }

  private String page(String path) throws Exception {
    try (JsonClient client = new JsonClient("http://127.0.0.1:" + proxies.getFirst().address().getPort())) {
      return client.ask(path, "").body();
    }
  }

  /// A watch of all keys on a connection of its own, which has begun, and reads no more until it is told to.
  private ClientCall<WatchRequest, WatchResponse> idleWatch(LinkedBlockingQueue<WatchResponse> late)
      throws InterruptedException {
    ClientCall<WatchRequest, WatchResponse> idle =
        to(proxies.getFirst().address()).newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    idle.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse response) {
            late.add(response);
          }
        },
        new Metadata());
    WatchCreateRequest all = WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
    idle.sendMessage(WatchRequest.newBuilder().setCreateRequest(all).build());
    idle.request(1);
    assertThat(late.poll(20, TimeUnit.SECONDS)).isNotNull().matches(WatchResponse::getCreated);
    return idle;
  }

  private static void putLarge(Channel channel, int puts) {
    ByteString value = ByteString.copyFrom(new byte[200_000]);
    for (int i = 0; i < puts; i++) {
      KVGrpc.newBlockingStub(channel).put(put("k" + i).toBuilder().setValue(value).build());
    }
  }

  @Test
  void whoJoinsOneThatHasStoppedReadingDoesNotWaitForHim() throws Exception {
    Channel channel = through();
    idleWatch(new LinkedBlockingQueue<>());
    putLarge(channel, 20);
    LinkedBlockingQueue<WatchResponse> reader = watchAll(channel);
    long last = KVGrpc.newBlockingStub(channel).put(put("last")).getHeader().getRevision();
    WatchResponse heard;
    do {
      heard = reader.poll(20, TimeUnit.SECONDS);
      assertThat(heard).isNotNull();
    } while (heard.getEventsList().getLast().getKv().getModRevision() < last);
  }

  /// The slow client gets its own watch, from its current revision.
  @Test
  void whoDoesNotReadHoldsUpNobodyAndMissesNothing() throws Exception {
    Channel channel = through();
    LinkedBlockingQueue<WatchResponse> reader = watchAll(channel);
    LinkedBlockingQueue<WatchResponse> late = new LinkedBlockingQueue<>();
    ClientCall<WatchRequest, WatchResponse> idle = idleWatch(late);
    int puts = 40;
    putLarge(channel, puts);
    hearsAll(reader, puts);
    idle.request(2 * puts);
    hearsAll(late, puts);
    idle.cancel("heard enough", null);
  }

  /// The proxy resumes reading when the client does, and buffers a bounded number of responses until then.
  @Test
  void whoAsksMuchBeforeHeReadsIsAnsweredInFull() throws Exception {
    Channel channel = through();
    LinkedBlockingQueue<WatchResponse> heard = new LinkedBlockingQueue<>();
    ClientCall<WatchRequest, WatchResponse> call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(WatchResponse response) {
            heard.add(response);
          }
        },
        new Metadata());
    int requests = 5_000;
    WatchCreateRequest same = WatchCreateRequest.newBuilder().setKey(ZERO).setWatchId(1).build();
    for (int i = 0; i < requests; i++) {
      call.sendMessage(WatchRequest.newBuilder().setCreateRequest(same).build());
    }
    call.request(requests);
    for (int i = 0; i < requests; i++) {
      assertThat(heard.poll(20, TimeUnit.SECONDS)).as("answer %s", i).isNotNull();
    }
    call.cancel("heard enough", null);
  }

  private static void hearsAll(LinkedBlockingQueue<WatchResponse> heard, int puts) throws InterruptedException {
    int next = 0;
    while (next < puts) {
      WatchResponse response = heard.poll(20, TimeUnit.SECONDS);
      assertThat(response).as("after %s events", next).isNotNull();
      for (Event event : response.getEventsList()) {
        assertThat(event.getKv().getKey().toStringUtf8()).isEqualTo("k" + next);
        next++;
      }
    }
  }

  @Test
  void theMetricsPortHasDebugPagesOnlyForThisMachine() throws Exception {
    String metrics = "http://127.0.0.1:" + Ports.reserve();
    through("--enable-pprof", "--metrics-addr=" + metrics);
    String clients = "http://127.0.0.1:" + proxies.getFirst().address().getPort();

    URI.create(clients + "/debug/pprof/").toURL().openStream().close();
    URI.create(metrics + "/debug/pprof/").toURL().openStream().close();
    URLConnection forwarded = URI.create(metrics + "/debug/pprof/").toURL().openConnection();
    forwarded.setRequestProperty("X-Forwarded-For", "192.0.2.1");
    assertThatThrownBy(forwarded::getInputStream).hasMessageContaining("403");
  }
}
