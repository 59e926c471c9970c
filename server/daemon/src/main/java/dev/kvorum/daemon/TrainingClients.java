package dev.kvorum.daemon;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.kvorum.api.etcdserverpb.AlarmRequest;
import dev.kvorum.api.etcdserverpb.ClusterGrpc;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.DefragmentRequest;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.HashKVRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.LeaseLeasesRequest;
import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.WatchCancelRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchProgressRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.ShownIdentity;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/// What Kubernetes, other clients, operators and their probes send to a member, for its [Training]: first everything
/// once, then single requests to each member, and then for a moment what is frequent, on many connections.
final class TrainingClients {
  private static final int CONNECTIONS = 20;
  private static final int IN_FLIGHT = 10;
  private static final int LARGE_LISTS = 120;
  private static final int LONE_REQUESTS = 120;

  /// Of each client under load. Counted, not timed, or a slow machine would build a worse cache: enough for a
  /// request's way to pass the thresholds of `dist/pack`.
  private static final int REQUESTS = 60;

  private static final long ANSWER_SECONDS_MAX = 30;
  private static final long LOAD_SECONDS_MAX = 300;
  private static final String PREFIX = "/registry/pods/";
  private static final ByteString FIRST = utf8(PREFIX);
  private static final ByteString END = utf8("/registry/pods0");
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);
  private static final AtomicInteger FAILED = new AtomicInteger();

  /// The request for the whole server is empty, and the response is not read.
  private static final MethodDescriptor<Empty, Empty> HEALTH_CHECK =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(Empty.getDefaultInstance()), ProtoUtils.marshaller(Empty.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("grpc.health.v1.Health/Check")
          .build();

  private final List<Integer> ports;
  private final boolean isBusy;
  private final @Nullable JdkSslContext tls;
  private final List<ManagedChannel> channels = new ArrayList<>();

  private TrainingClients(List<Integer> ports, boolean isBusy, @Nullable JdkSslContext tls) {
    this.ports = ports;
    this.isBusy = isBusy;
    this.tls = tls;
  }

  /// @param args the members' ports, with commas; whether the first member is to be under load for a moment; the
  ///     directory of the certificates, or nothing for no TLS
  public static void main(String[] args) throws IOException, InterruptedException {
    JdkSslContext tls = args[2].isEmpty() ? null : tlsOf(Path.of(args[2]));
    List<Integer> ports = Stream.of(args[0].split(",")).map(Integer::valueOf).toList();
    new TrainingClients(ports, Boolean.parseBoolean(args[1]), tls).run();
    System.exit(0);
  }

  private static JdkSslContext tlsOf(Path certificates) throws IOException {
    byte[] chain = Files.readAllBytes(certificates.resolve("ec.crt"));
    Identity identity = Identity.of(chain, Files.readAllBytes(certificates.resolve("ec.key")));
    return (JdkSslContext)
        GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
            .keyManager(new ShownIdentity(identity))
            .trustManager(certificates.resolve("root.crt").toFile())
            .build();
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void run() throws IOException, InterruptedException {
    everythingOnce(connect(ports.getFirst()));
    if (ports.size() > 1) {
      for (int port : ports) {
        loneRequests(connect(port));
      }
    }
    if (isBusy) {
      load();
    }
    for (ManagedChannel channel : channels) {
      channel.shutdownNow().awaitTermination(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  private ManagedChannel connect(int port) {
    NettyChannelBuilder builder = NettyChannelBuilder.forAddress("127.0.0.1", port).directExecutor();
    channels.add((tls == null ? builder.usePlaintext() : builder.sslContext(tls)).build());
    return channels.getLast();
  }

  /// A request takes another path when it is alone, and yet another at a follower.
  private void loneRequests(ManagedChannel channel) throws InterruptedException {
    StreamObserver<WatchRequest> watch = watch(channel);
    ByteString key = utf8(PREFIX + "lone");
    for (int i = 0; i < LONE_REQUESTS; i++) {
      KVGrpc.KVBlockingStub kv =
          KVGrpc.newBlockingStub(channel).withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
      long revision = kv.put(PutRequest.newBuilder().setKey(key).setValue(VALUE).build()).getHeader().getRevision();
      kv.txn(update(key, revision));
      kv.range(RangeRequest.newBuilder().setKey(key).build());
      watch.onNext(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
    }
    watch.onCompleted();
  }

  private void everythingOnce(ManagedChannel channel) throws IOException, InterruptedException {
    StreamObserver<WatchRequest> watch = watch(channel);
    largeLists(KVGrpc.newBlockingStub(channel));
    KVGrpc.KVBlockingStub kv = // with a deadline, as most callers have
        KVGrpc.newBlockingStub(channel).withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    ByteString key = utf8(PREFIX + "once");
    long revision = kv.txn(create(key)).getHeader().getRevision();
    revision = kv.txn(update(key, revision)).getHeader().getRevision();
    kv.txn(update(key, revision - 1));
    kv.put(PutRequest.newBuilder().setKey(key).setValue(VALUE).setPrevKv(true).build());
    kv.range(RangeRequest.newBuilder().setKey(key).build());
    kv.range(list().setLimit(500).build());
    kv.range(list().setLimit(500).setRevision(revision).build());
    kv.range(list().setCountOnly(true).setSerializable(true).build());
    kv.range(list().setKeysOnly(true).setSortOrder(RangeRequest.SortOrder.DESCEND).build());
    kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(key).setPrevKv(true).build());
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    refused(() -> kv.range(list().setRevision(1).build()));
    refused(() -> kv.put(PutRequest.getDefaultInstance()));
    refused(() -> kv.put(PutRequest.newBuilder().setKey(key).setIgnoreValue(true).build()));
    leases(channel, kv);
    MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(channel);
    maintenance.status(StatusRequest.getDefaultInstance());
    maintenance.alarm(AlarmRequest.getDefaultInstance());
    maintenance.hashKV(HashKVRequest.getDefaultInstance());
    maintenance.defragment(DefragmentRequest.getDefaultInstance());
    maintenance.snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(piece -> {});
    ClusterGrpc.newBlockingStub(channel).memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
    ClientCalls.blockingUnaryCall(channel, HEALTH_CHECK, CallOptions.DEFAULT, Empty.getDefaultInstance());
    for (String path : List.of("/health", "/livez", "/readyz", "/version", "/metrics", "/nowhere")) {
      http("GET", path);
    }
    http("POST", "/v3/inspect/report"); // the JSON gateway and the rules of `doctor`
    watch.onNext(
        WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(0)).build());
  }

  /// Responses that are sent in chunks.
  private void largeLists(KVGrpc.KVBlockingStub kv) {
    ByteString value = ByteString.copyFrom(new byte[10_000]);
    for (int i = 0; i < 150; i++) {
      kv.put(PutRequest.newBuilder().setKey(utf8("/large/" + i)).setValue(value).build());
    }
    for (int i = 0; i < (isBusy ? LARGE_LISTS : 1); i++) {
      kv.range(RangeRequest.newBuilder().setKey(utf8("/large/")).setRangeEnd(utf8("/large0")).build());
    }
  }

  private static void leases(ManagedChannel channel, KVGrpc.KVBlockingStub kv) {
    LeaseGrpc.LeaseBlockingStub leases = LeaseGrpc.newBlockingStub(channel);
    long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build()).getID();
    kv.put(PutRequest.newBuilder().setKey(utf8("/registry/events/one")).setValue(VALUE).setLease(lease).build());
    leases.leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build());
    leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance());
    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  private static void refused(Runnable request) {
    try {
      request.run();
      throw new IllegalStateException("a request was taken that should be refused");
    } catch (StatusRuntimeException asItShould) {
      // a client's mistake takes its own way
    }
  }

  private void http(String method, String path) throws IOException {
    SocketFactory sockets = tls == null ? SocketFactory.getDefault() : tls.context().getSocketFactory();
    try (Socket socket = sockets.createSocket(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), ports.getFirst())) {
      String request = method + " " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nAccept: */*\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      try (InputStream answer = socket.getInputStream()) {
        answer.readAllBytes();
      }
    }
  }

  /// A watcher of all keys, as Kubernetes has one for each kind of object. Returns once it is there.
  private static StreamObserver<WatchRequest> watch(ManagedChannel channel) throws InterruptedException {
    CountDownLatch created = new CountDownLatch(1);
    StreamObserver<WatchRequest> requests =
        WatchGrpc.newStub(channel).watch(observer((WatchResponse response) -> created.countDown(), () -> {}));
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(FIRST)
                    .setRangeEnd(END)
                    .setPrevKv(true)
                    .setProgressNotify(true))
            .build());
    if (!created.await(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)) {
      throw new IllegalStateException("a watcher was not created");
    }
    requests.onNext(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());
    return requests;
  }

  private void load() throws IOException, InterruptedException {
    CountDownLatch ended = new CountDownLatch(CONNECTIONS * (IN_FLIGHT + 1));
    ManagedChannel leader = connectToLeader();
    for (int i = 0; i < CONNECTIONS; i++) {
      ManagedChannel channel = connect(ports.getFirst());
      if (i % 4 == 0) {
        watch(channel);
      }
      keepAlive(leader, ended);
      for (int j = 0; j < IN_FLIGHT; j++) {
        new Controller(KVGrpc.newStub(channel), i * IN_FLIGHT + j, ended).next();
      }
    }
    if (!ended.await(LOAD_SECONDS_MAX, TimeUnit.SECONDS)) {
      throw new IllegalStateException("some requests have not been answered");
    }
    // an election on a slow machine fails what is in flight, and no more
    if (FAILED.get() > CONNECTIONS * IN_FLIGHT * REQUESTS / 2) {
      throw new IllegalStateException("most requests have failed: " + FAILED);
    }
  }

  /// A follower forwards each renewal over HTTP/1. If that path counted as frequent, a member would compile it in
  /// bursts for its probes of other members.
  private ManagedChannel connectToLeader() {
    for (int port : ports) {
      ManagedChannel channel = connect(port);
      StatusResponse status = MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
      if (status.getLeader() == status.getHeader().getMemberId()) {
        return channel;
      }
    }
    return channels.getLast(); // during an election
  }

  /// Renews a lease as soon as the last renewal is answered.
  private static void keepAlive(ManagedChannel channel, CountDownLatch ended) {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(60).build();
    long lease = LeaseGrpc.newBlockingStub(channel).leaseGrant(grant).getID();
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    List<StreamObserver<LeaseKeepAliveRequest>> requests = new ArrayList<>();
    AtomicInteger renewed = new AtomicInteger();
    Consumer<LeaseKeepAliveResponse> next =
        response -> {
          if (renewed.incrementAndGet() < REQUESTS) {
            requests.getFirst().onNext(renewal);
          } else {
            requests.getFirst().onCompleted();
          }
        };
    requests.add(LeaseGrpc.newStub(channel).leaseKeepAlive(observer(next, ended::countDown)));
    requests.getFirst().onNext(renewal);
  }

  /// One object's life, again and again: created, read, changed, listed with its neighbours, deleted. Half of all
  /// requests are plain puts, which other clients make.
  private static final class Controller {
    private final KVGrpc.KVStub kv;
    private final ByteString key;
    private final CountDownLatch ended;
    private int step;
    private long revision;

    Controller(KVGrpc.KVStub kv, int number, CountDownLatch ended) {
      this.kv = kv;
      this.key = utf8(PREFIX + "default/pod-" + number);
      this.ended = ended;
    }

    void next() {
      if (step == REQUESTS) {
        ended.countDown();
        return;
      }
      int at = step++ % 20;
      if (at == 0) {
        kv.txn(create(key), observer(answer -> revision = answer.getHeader().getRevision(), this::next));
      } else if (at == 19) {
        kv.txn(delete(key, revision), observer(answer -> {}, this::next));
      } else if (step == 11) { // once
        kv.range(list().setLimit(500).build(), observer(answer -> {}, this::next));
      } else if (at % 4 == 1) {
        kv.txn(update(key, revision), observer(answer -> revision = answer.getHeader().getRevision(), this::next));
      } else if (at % 4 == 3) {
        kv.range(RangeRequest.newBuilder().setKey(key).build(), observer(answer -> {}, this::next));
      } else {
        ByteString other = key.concat(utf8("-" + step % 50));
        PutRequest put = PutRequest.newBuilder().setKey(other).setValue(VALUE).build();
        kv.put(put, observer(answer -> {}, this::next));
      }
    }
  }

  private static <R> StreamObserver<R> observer(Consumer<R> onAnswer, Runnable onEnd) {
    return new StreamObserver<>() {
      @Override
      public void onNext(R answer) {
        onAnswer.accept(answer);
      }

      @Override
      public void onError(Throwable ended) {
        FAILED.incrementAndGet();
        onEnd.run();
      }

      @Override
      public void onCompleted() {
        onEnd.run();
      }
    };
  }

  private static RangeRequest.Builder list() {
    return RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END);
  }

  private static RequestOp put(ByteString key) {
    return RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(key).setValue(VALUE)).build();
  }

  private static TxnRequest create(ByteString key) {
    return ifUnchanged(key, 0, put(key));
  }

  private static TxnRequest update(ByteString key, long revision) {
    return ifUnchanged(key, revision, put(key));
  }

  private static TxnRequest delete(ByteString key, long revision) {
    DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(key).build();
    return ifUnchanged(key, revision, RequestOp.newBuilder().setRequestDeleteRange(delete).build());
  }

  private static TxnRequest ifUnchanged(ByteString key, long revision, RequestOp change) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(revision))
        .addSuccess(change)
        .addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
        .build();
  }
}
