package dev.kvorum.interop;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrpc;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.MaintenanceGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.api.v3lockpb.LockGrpc;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Tier;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// grpc-java with generated stubs, on one channel. The Go package `grpcclients` has the same checks for Go, Python and
/// Node.
@CiTier
@Timeout(300)
class GrpcJavaTest {
  /// The default of `--max-request-bytes`. gRPC itself accepts 512 KiB more.
  private static final int REQUEST_LIMIT = 1536 << 10;

  @TempDir Path directory;

  @Test
  void itWorksWithoutTls() throws Exception {
    try (Node etcd = Node.alone(Program.underTest(), directory).serve()) {
      checkAll(etcd, InsecureChannelCredentials.create());
    }
  }

  @LongTier
  @Test
  void itWorksWithMutualTls() throws Exception {
    TlsFiles files = TlsFiles.selfSigned(directory);
    String[] flags = files.mutualFlags("--").toArray(String[]::new);
    try (Node etcd = Node.alone(Program.underTest(), directory, flags).useClientTls().serve()) {
      checkAll(
          etcd,
          TlsChannelCredentials.newBuilder()
              .trustManager(files.certificate().toFile())
              .keyManager(files.certificate().toFile(), files.privateKey().toFile())
              .build());
    }
  }

  private static void checkAll(Node etcd, ChannelCredentials credentials) throws Exception {
    ManagedChannel channel =
        Grpc.newChannelBuilder(URI.create(etcd.clientUrl()).getAuthority(), credentials)
            .disableRetry()
            .maxInboundMessageSize(64 << 20)
            .keepAliveTime(10, SECONDS)
            .keepAliveTimeout(Tier.count(60, 10), SECONDS)
            .build();
    try {
      KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);
      putAndRead(kv, "unary", bytes("value"));
      putAndRead(kv.withCompression("gzip"), "gzip", bytes("gzip".repeat(50_000)));
      checkErrors(kv);
      checkSizes(kv);
      checkDeadlineAndCancellation(channel);
      checkLeaseKeepAlive(channel);
      checkSnapshot(channel);
      checkConcurrentCalls(channel);
      if (Tier.current() == Tier.LONG) { // grpc-java pings every 10 s at most
        checkKeepalivePings(channel);
      }
      BlockingClientCall<WatchRequest, WatchResponse> watch = watch(channel, "stop");
      Process process = etcd.process();
      etcd.stop();
      assertThat(process.exitValue()).isEqualTo(143);
      assertStatus(watch::read, Status.Code.UNAVAILABLE, ""); // etcd gives INTERNAL over TLS: it sends no status
    } finally {
      channel.shutdownNow();
    }
  }

  private static void putAndRead(KVGrpc.KVBlockingStub kv, String key, ByteString value) {
    kv.put(put(key, value));
    assertThat(kv.range(range(key)).getKvs(0).getValue().equals(value)).as(key).isTrue();
  }

  private static void checkErrors(KVGrpc.KVBlockingStub kv) {
    PutRequest empty = PutRequest.getDefaultInstance();
    assertStatus(() -> kv.put(empty), Status.Code.INVALID_ARGUMENT, "etcdserver: key is not provided");
    String name = new String("etcdserverpb.KV/Größe".getBytes(UTF_8), ISO_8859_1); // Netty sends one byte per char
    var unknown = KVGrpc.getPutMethod().toBuilder().setFullMethodName(name).build();
    assertStatus(
        () -> ClientCalls.blockingUnaryCall(kv.getChannel(), unknown, CallOptions.DEFAULT, empty),
        Status.Code.UNIMPLEMENTED,
        "unknown method Größe for service etcdserverpb.KV");
  }

  private static void checkSizes(KVGrpc.KVBlockingStub kv) {
    assertStatus(
        () -> kv.put(put("large", randomBytes(REQUEST_LIMIT + 1))),
        Status.Code.INVALID_ARGUMENT,
        "etcdserver: request is too large");
    assertStatus(
        () -> kv.put(put("large", randomBytes(2 * REQUEST_LIMIT))), Status.Code.RESOURCE_EXHAUSTED, "larger than max");
    ByteString value = randomBytes(REQUEST_LIMIT - 1024);
    putAndRead(kv, "large", value);
    RequestOp read = RequestOp.newBuilder().setRequestRange(range("large")).build();
    assertThat(kv.txn(TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(8, read)).build()).getResponsesList())
        .map(part -> part.getResponseRange().getKvs(0).getValue().equals(value))
        .isEqualTo(Collections.nCopies(8, true));
  }

  /// A call that waits for a lock has a key, which the server deletes when the call is cancelled.
  private static void checkDeadlineAndCancellation(ManagedChannel channel) throws Exception {
    LockRequest request = LockRequest.newBuilder().setName(bytes("lock")).build();
    LockGrpc.newBlockingStub(channel).lock(request);
    BlockingClientCall<WatchRequest, WatchResponse> watch = watch(channel, "lock");
    Future<?> waiting = LockGrpc.newFutureStub(channel).lock(request);
    assertEvent(watch, Event.EventType.PUT);
    assertThat(waiting.cancel(true)).isTrue();
    assertEvent(watch, Event.EventType.DELETE);
    assertStatus(
        () -> LockGrpc.newBlockingStub(channel).withDeadlineAfter(200, MILLISECONDS).lock(request),
        Status.Code.DEADLINE_EXCEEDED,
        "");
  }

  private static void checkLeaseKeepAlive(ManagedChannel channel) throws Exception {
    var leases = LeaseGrpc.newBlockingV2Stub(channel);
    long id = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
    var stream = leases.leaseKeepAlive();
    for (int i = 0; i < 3; i++) {
      stream.write(LeaseKeepAliveRequest.newBuilder().setID(id).build());
      assertThat(stream.read().getTTL()).isEqualTo(600);
    }
    stream.halfClose();
    assertThat(stream.hasNext()).isFalse();
  }

  /// A snapshot ends with the SHA-256 of the bytes before it.
  private static void checkSnapshot(ManagedChannel channel) throws Exception {
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    MaintenanceGrpc.newBlockingStub(channel)
        .snapshot(SnapshotRequest.getDefaultInstance())
        .forEachRemaining(part -> received.writeBytes(part.getBlob().toByteArray()));
    byte[] all = received.toByteArray();
    assertThat(MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(all, all.length - 32)))
        .isEqualTo(Arrays.copyOfRange(all, all.length - 32, all.length));
  }

  private static void checkConcurrentCalls(ManagedChannel channel) throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> watch = watch(channel, "many");
    Map<String, Future<PutResponse>> calls = new HashMap<>();
    for (int i = 0; i < 200; i++) {
      calls.put("many/" + i, KVGrpc.newFutureStub(channel).put(put("many/" + i, ByteString.EMPTY)));
    }
    Map<String, Long> revisions = new HashMap<>();
    for (var call : calls.entrySet()) {
      revisions.put(call.getKey(), call.getValue().get().getHeader().getRevision());
    }
    Map<String, Long> watched = new HashMap<>();
    while (watched.size() < calls.size()) {
      for (Event event : watch.read().getEventsList()) {
        watched.put(event.getKv().getKey().toStringUtf8(), event.getKv().getModRevision());
      }
    }
    assertThat(watched).isEqualTo(revisions);
  }

  private static void checkKeepalivePings(ManagedChannel channel) throws Exception {
    BlockingClientCall<WatchRequest, WatchResponse> watch = watch(channel, "pings");
    assertThatThrownBy(() -> watch.read(35, SECONDS)).isInstanceOf(TimeoutException.class);
    putAndRead(KVGrpc.newBlockingStub(channel), "pings/1", bytes("value"));
    assertEvent(watch, Event.EventType.PUT);
  }

  /// A stream with a watcher of all keys under `prefix/`.
  private static BlockingClientCall<WatchRequest, WatchResponse> watch(ManagedChannel channel, String prefix)
      throws InterruptedException, StatusException {
    var create = WatchCreateRequest.newBuilder().setKey(bytes(prefix + "/")).setRangeEnd(bytes(prefix + "0"));
    var stream = WatchGrpc.newBlockingV2Stub(channel).watch();
    stream.write(WatchRequest.newBuilder().setCreateRequest(create).build());
    assertThat(stream.read().getCreated()).isTrue();
    return stream;
  }

  private static void assertEvent(BlockingClientCall<WatchRequest, WatchResponse> watch, Event.EventType type)
      throws InterruptedException, StatusException {
    assertThat(watch.read().getEventsList()).map(Event::getType).containsExactly(type);
  }

  private static void assertStatus(ThrowingCallable call, Status.Code code, String text) {
    Throwable thrown = catchThrowable(call);
    assertThat(thrown).hasMessageContaining(text);
    assertThat(Status.fromThrowable(thrown).getCode()).as("%s", thrown).isEqualTo(code);
  }

  private static PutRequest put(String key, ByteString value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(value).build();
  }

  private static RangeRequest range(String key) {
    return RangeRequest.newBuilder().setKey(bytes(key)).build();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static ByteString randomBytes(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }
}
