package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Futures;
import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest.SortOrder;
import dev.kvorum.api.etcdserverpb.RangeRequest.SortTarget;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.env.Failpoints;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.Protection;
import dev.kvorum.testing.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whatever clients ask for, a member holds no more memory than it was given, and goes on serving.
class MemoryCeilingTest {
  private static final long BUDGET_BYTES = 24L << 20;
  private static final long PATIENT_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final long SAMPLE_NANOS = 50_000;
  private static final int KEYS = 120;
  private static final int VALUE_BYTES = 100_000;
  /// What calls take beside what they answer, and an answer that is larger than what was left.
  private static final long SLACK_BYTES = 1 << 20;

  /// Each value begins at another offset.
  private static final ByteString RANDOM_BYTES = randomBytes(VALUE_BYTES + 2 * KEYS);
  private static final ByteString MEGABYTE = randomBytes(1_000_000);
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  @TempDir Path directory;

  private EtcdServer server;
  private final List<ManagedChannel> channels = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    start("data", PATIENT_NANOS);
  }

  private void start(String name, long stallNanos) throws Exception {
    SharedResources shared = SharedResources.create(new MemoryBudget(BUDGET_BYTES), Failpoints.NONE);
    server = TestServer.start(TestServer.config(directory.resolve(name)), shared, stallNanos);
    KVGrpc.KVBlockingStub kv = kv();
    for (int i = 0; i < KEYS; i++) {
      write(kv, i);
    }
    Await.until("the puts are written", () -> shared.budget().usedBytes() == 0);
  }

  /// Puts are refused, too, while the disk has more to take than there is memory for.
  private static PutResponse write(KVGrpc.KVBlockingStub kv, int i) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (true) {
      try {
        return kv.put(put(i));
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED || System.nanoTime() > deadline) {
          throw e;
        }
      }
    }
  }

  /// Nothing that was taken of the budget is still held once all clients have gone.
  @AfterEach
  void stop() throws Exception {
    for (ManagedChannel channel : channels) {
      channel.shutdownNow();
      channel.awaitTermination(30, TimeUnit.SECONDS);
    }
    channels.clear();
    TestServer.stopWhenIdle(server);
  }

  private static ByteString key(int i) {
    return ByteString.copyFromUtf8(String.format("k%06d", i));
  }

  private static ByteString value(int i) {
    return RANDOM_BYTES.substring(i, i + VALUE_BYTES);
  }

  private static ByteString randomBytes(int count) {
    byte[] bytes = new byte[count];
    new SplittableRandom(1).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  private static PutRequest put(int i) {
    return PutRequest.newBuilder().setKey(key(i)).setValue(value(i)).build();
  }

  private static RangeRequest.Builder everything() {
    return RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
  }

  private ManagedChannel channel() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(server.clientAddresses().getFirst())
            .usePlaintext()
            .flowControlWindow(64 * 1024)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    channels.add(channel);
    return channel;
  }

  private KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel());
  }

  private Future<RangeResponse> range(RangeRequest request) {
    return KVGrpc.newFutureStub(channel()).range(request);
  }

  private static void assertIsEverything(RangeResponse all) {
    assertThat(all.getCount()).isEqualTo(KEYS);
    assertThat(all.getKvsCount()).isEqualTo(KEYS);
    assertThat(all.getMore()).isFalse();
    assertThat(all.getHeader().getRevision()).isGreaterThanOrEqualTo(KEYS + 1);
    for (int i = 0; i < KEYS; i++) {
      assertThat(all.getKvs(i).getKey()).isEqualTo(key(i));
      assertThat(all.getKvs(i).getValue()).isEqualTo(value(i));
    }
  }

  @Test
  void largeRangesOfManyClientsAreAllAnsweredAndPutsGoOnMeanwhile() throws Exception {
    List<Future<RangeResponse>> ranges = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      ranges.add(range(everything().build()));
    }
    KVGrpc.KVBlockingStub writer = kv();
    for (int i = 0; i < 20; i++) {
      write(writer.withDeadlineAfter(30, TimeUnit.SECONDS), i);
    }
    for (Future<RangeResponse> answer : ranges) {
      assertIsEverything(answer.get(60, TimeUnit.SECONDS));
    }
  }

  @Test
  void aBurstOfReadsWaitsForMemory() throws Exception {
    KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(channel());
    List<Future<Integer>> sizes = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      RangeRequest get = RangeRequest.newBuilder().setKey(key(i % KEYS)).build();
      sizes.add(Futures.transform(kv.range(get), answer -> answer.getKvs(0).getValue().size(), Runnable::run));
    }
    for (Future<Integer> size : sizes) {
      assertThat(size.get(60, TimeUnit.SECONDS)).isEqualTo(VALUE_BYTES);
    }
    assertThat(server.member().memory().refusals()).isZero();
  }

  @Test
  void aLargeRangeIsTheSameMessageAsOneReadAtOnce() throws Exception {
    RangeResponse inPieces = kv().range(everything().setLimit(100).setKeysOnly(false).build());
    List<RangeResponse> parts = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      parts.add(kvOf(parts).range(RangeRequest.newBuilder().setKey(key(i)).build()));
    }
    RangeResponse.Builder whole = RangeResponse.newBuilder().setHeader(inPieces.getHeader()).setMore(true);
    parts.forEach(part -> whole.addKvs(part.getKvs(0)));
    assertThat(inPieces.toByteString()).isEqualTo(whole.setCount(KEYS).build().toByteString());
  }

  private KVGrpc.KVBlockingStub kvOf(List<RangeResponse> parts) {
    return parts.isEmpty() ? kv() : KVGrpc.newBlockingStub(channels.getLast());
  }

  @Test
  void whatIsCompactedWhileItIsBeingReadIsReadToItsEnd() throws Exception {
    UnreadRange reader = new UnreadRange(channel(), everything().build()).awaitBegin();
    KVGrpc.KVBlockingStub kv = kv();
    long revision = write(kv, 1).getHeader().getRevision();
    kv.compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
    assertIsEverything(reader.read());
  }

  @Test
  void aClientThatDoesNotReadIsGivenUpOnlyIfItsRevisionIsCompacted() throws Exception {
    stop();
    start("hasty", TimeUnit.MILLISECONDS.toNanos(50));
    KVGrpc.KVBlockingStub kv = kv();
    long revision = write(kv, 1).getHeader().getRevision();
    UnreadRange current = new UnreadRange(channel(), everything().build()).awaitBegin();
    UnreadRange old = new UnreadRange(channel(), everything().setRevision(revision - 1).build()).awaitBegin();

    kv.compact(CompactionRequest.newBuilder().setRevision(revision).build());

    Await.equal(1, () -> server.member().kv().largeReadsRunning());
    assertThatThrownBy(old::read) // gRPC tells of the end behind what has come before
        .hasCauseInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("CANCELLED");
    assertIsEverything(current.read());
  }

  private void awaitNoneRunning() throws Exception {
    Await.until("the large reads end", () -> server.member().kv().largeReadsRunning() == 0);
  }

  @Test
  void aClientThatGoesAwayInTheMiddleLeavesNothingBehind() throws Exception {
    UnreadRange reader = new UnreadRange(channel(), everything().build()).awaitBegin();
    reader.cancel();
    assertIsEverything(kv().range(everything().build()));
  }

  @Test
  void responsesAboveTheBudgetAreSentInChunksUnlessTheyAreSortedByValue() {
    KVGrpc.KVBlockingStub kv = kv();
    for (int i = KEYS; i < 2 * KEYS; i++) {
      write(kv, i);
    }
    List<KeyValue> stored = kv.range(everything().build()).getKvsList();
    refused(() -> kv.range(everything().setSortTarget(SortTarget.VALUE).build()));

    RangeRequest sorted = everything().setSortTarget(SortTarget.MOD).setSortOrder(SortOrder.DESCEND).build();
    assertThat(kv.range(sorted).getKvsList().equals(stored.reversed())).isTrue();
    RequestOp all = RequestOp.newBuilder().setRequestRange(everything()).build();
    TxnResponse read = kv.txn(TxnRequest.newBuilder().addSuccess(all).build());
    assertThat(read.getResponses(0).getResponseRange().getKvsList().equals(stored)).isTrue();
    RequestOp put = RequestOp.newBuilder().setRequestPut(put(2 * KEYS)).build();
    TxnResponse written = kv.txn(TxnRequest.newBuilder().addSuccess(all).addSuccess(put).build());
    assertThat(written.getResponses(0).getResponseRange().getKvsList().equals(stored)).isTrue();
    assertThat(kv.range(everything().setSortTarget(SortTarget.MOD).setLimit(3).setKeysOnly(true).build()).getKvsCount())
        .isEqualTo(3);
    DeleteRangeRequest delete =
        DeleteRangeRequest.newBuilder().setKey(ZERO).setRangeEnd(key(2 * KEYS)).setPrevKv(true).build();
    assertThat(kv.deleteRange(delete).getPrevKvsList().equals(stored)).isTrue();
    assertThat(kv.range(everything().setCountOnly(true).build()).getCount()).isOne();
  }

  @Test
  void requestsThatDoNotFitTogetherAreAllReadAndServed() throws Exception {
    MemoryBudget memory = server.member().memory();
    ManagedChannel shared = channel();
    List<UnfinishedPut> puts = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      puts.add(new UnfinishedPut(i % 2 == 0 ? shared : channel(), i));
    }
    Await.until("most are in the temporary file", () -> memory.actions(Protection.SPILL) >= 40);
    assertThat(kv().put(PutRequest.newBuilder().setKey(key(0)).setValue(MEGABYTE).build()).hasHeader()).isTrue();
    puts.forEach(put -> put.call.halfClose());

    for (UnfinishedPut put : puts) {
      assertThat(put.status.get(60, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.OK);
    }
    assertThat(kv().range(RangeRequest.newBuilder().setKey(key(59)).build()).getKvs(0).getValue()).isEqualTo(MEGABYTE);
    assertThat(memory.refusals()).isZero();
  }

  @Test
  void manyWatchersOfALargeHistoryHaveItAllInTheirTurns() throws Exception {
    List<Watch> watches = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      watches.add(new Watch(channel(), 2));
    }
    watches.forEach(watch -> watch.call.request(1));
    MemoryBudget memory = server.member().memory();
    LongAccumulator most = new LongAccumulator(Math::max, 0);
    watches.forEach(watch -> watch.next.orTimeout(60, TimeUnit.SECONDS));
    while (!watches.stream().allMatch(watch -> watch.next.isDone())) {
      server.member().watches().queuedBytes(most::accumulate);
      Await.pause(SAMPLE_NANOS);
    }
    for (Watch watch : watches) {
      assertThat(watch.next.get()).isEqualTo(KEYS + 2);
    }
    assertThat(most.get()).as("bytes held").isLessThan(memory.share(Part.OVERDRAFT) / 4 * 5 + SLACK_BYTES);
  }

  @Test
  void watchersThatDoNotReadDelayNoOtherAndKeepTheirStreams() throws Exception {
    List<Watch> idle = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      idle.add(new Watch(channel(), 2));
    }
    Await.until("events wait for the idle watchers", () -> server.member().watches().pendingEvents() > 0);
    Watch reader = new Watch(channel(), 2);
    reader.call.request(1);
    assertThat(reader.next.get(60, TimeUnit.SECONDS)).isEqualTo(KEYS + 2);
    for (Watch watch : idle) {
      watch.call.request(1);
      assertThat(watch.next.get(60, TimeUnit.SECONDS)).isEqualTo(KEYS + 2);
    }
  }

  private static void refused(Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> {
              assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
              assertThat(e.getStatus().getDescription()).isEqualTo("etcdserver: too many requests");
            });
  }

  /// A watch of all keys, of which the events are checked as they come.
  private static final class Watch {
    final ClientCall<WatchRequest, WatchResponse> call;
    /// The revision after the last, once all have come.
    final CompletableFuture<Long> next = new CompletableFuture<>();

    Watch(ManagedChannel channel, long from) {
      call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            private long expected = from;

            @Override
            public void onMessage(WatchResponse response) {
              for (Event event : response.getEventsList()) {
                int i = (int) expected - 2;
                if (event.getKv().getModRevision() != expected || !event.getKv().getValue().equals(value(i))) {
                  next.completeExceptionally(new AssertionError("not revision " + expected + ": " + event.getKv().getKey()));
                }
                expected++;
              }
              if (expected == KEYS + 2) {
                next.complete(expected);
              }
              call.request(1);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              next.completeExceptionally(status.asRuntimeException());
            }
          },
          new Metadata());
      WatchCreateRequest.Builder create =
          WatchCreateRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).setStartRevision(from);
      call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    }
  }

  /// A put that is sent and not ended, so that the server keeps it.
  private static final class UnfinishedPut {
    final ClientCall<PutRequest, PutResponse> call;
    final CompletableFuture<Status> status = new CompletableFuture<>();

    UnfinishedPut(ManagedChannel channel, int i) {
      // gRPC holds the request of a unary call back until the call is half-closed
      var streaming = KVGrpc.getPutMethod().toBuilder().setType(MethodDescriptor.MethodType.CLIENT_STREAMING).build();
      call = channel.newCall(streaming, CallOptions.DEFAULT);
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onClose(Status ended, Metadata trailers) {
              status.complete(ended);
            }
          },
          new Metadata());
      call.request(2);
      call.sendMessage(
          PutRequest.newBuilder().setKey(key(i)).setValue(MEGABYTE).build());
    }
  }
}
