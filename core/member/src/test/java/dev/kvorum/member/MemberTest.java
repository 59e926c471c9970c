package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.AuthStatusResponse;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantResponse;
import dev.kvorum.api.etcdserverpb.PutResponse;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.Lifecycle;
import dev.kvorum.member.host.MemberContext;
import dev.kvorum.member.peer.NoLinks;
import dev.kvorum.member.watch.WatchSession;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real member on a real directory, without sockets.
class MemberTest {
  private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(LiveMember.DEADLINE_SECONDS);

  @TempDir Path directory;
  private final HeldClock clock = new HeldClock();
  private Member member;

  @BeforeEach
  void start() throws Exception {
    member = start(MemberConfig.of("default", directory));
  }

  @AfterEach
  void stop() throws Exception {
    member.stop(STOP_NANOS);
  }

  @Test
  void whatWasPutIsReadAndKeptOverARestart() throws Exception {
    long revision = PutResponse.parseFrom(put("a", "1")).getHeader().getRevision();
    assertThat(revision).isEqualTo(2);
    put("b", "2");
    assertThat(range("a", "c").getKvsList()).extracting(kv -> kv.getValue().toStringUtf8()).containsExactly("1", "2");

    restart();
    RangeResponse after = range("a", "c");
    assertThat(after.getCount()).isEqualTo(2);
    assertThat(after.getHeader().getRevision()).isEqualTo(3);
    assertThat(after.getHeader().getRaftTerm()).isGreaterThan(1);
    put("c", "3");
    assertThat(range("c", "d").getKvs(0).getModRevision()).isEqualTo(4);
  }

  @Test
  void anUnknownLeaseIsRefusedAndChangesNothing() throws Exception {
    Request.Put put = new Request.Put(Bytes.utf8("k"), Bytes.utf8("v"), 42, false, false, false);
    assertThatThrownBy(() -> await(reply -> member.kv().put(put, Caller.LOCAL, reply)))
        .hasMessageContaining("etcdserver: requested lease not found");
    assertThat(range("k", "l").getCount()).isZero();
  }

  /// Clients that were given a user go on without it when they hear that.
  @Test
  void aMemberWithoutAuthenticationSaysSo() throws Exception {
    long revision = PutResponse.parseFrom(put("a", "1")).getHeader().getRevision();
    AuthenticateRequest request = AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build();
    assertThatThrownBy(() -> await(reply -> member.auth().authenticate(request, Caller.LOCAL, reply)))
        .hasMessageContaining("authentication is not enabled");
    AuthStatusResponse status =
        AuthStatusResponse.parseFrom(
            await(reply -> member.auth().status(new AuthRequest.Status(), Caller.LOCAL, reply)));
    assertThat(status.getEnabled()).isFalse();
    assertThat(status.getAuthRevision()).isEqualTo(1);
    assertThat(status.getHeader().getRevision()).isEqualTo(revision);
  }

  @Test
  void aLeaseEndsWithItsKeys() throws Exception {
    byte[] granted =
        await(
            reply ->
                member.leases().grant(LeaseGrantRequest.newBuilder().setTTL(3).build(), Caller.LOCAL, reply));
    LeaseGrantResponse lease = LeaseGrantResponse.parseFrom(granted);
    assertThat(lease.getTTL()).isEqualTo(3);
    Watched watched = watch(WatchCreateRequest.newBuilder().setKey(utf8("leased")).build());
    assertThat(watched.next().getCreated()).isTrue(); // it watches from here on, not from before
    await(
        reply ->
            member
                .kv()
                .put(
                    new Request.Put(Bytes.utf8("leased"), Bytes.EMPTY, lease.getID(), false, false, false),
                    Caller.LOCAL,
                    reply));
    assertThat(watched.next().getEvents(0).getType().name()).isEqualTo("PUT");
    clock.release();
    assertThat(watched.next().getEvents(0).getType().name()).isEqualTo("DELETE");
  }

  @Test
  void aWatchFromThePastMeetsThePresentWithoutLossOrRepeat() throws Exception {
    for (int i = 0; i < 2_500; i++) {
      put("w" + i % 7, "" + i);
    }
    Watched watched =
        watch(
            WatchCreateRequest.newBuilder()
                .setKey(utf8("w"))
                .setRangeEnd(utf8("x"))
                .setStartRevision(2)
                .setPrevKv(true)
                .build());
    CompletableFuture<Void> more =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 2_500; i < 3_000; i++) {
                put("w" + i % 7, "" + i);
              }
            });
    assertThat(watched.next().getCreated()).isTrue();
    long expected = 2;
    while (expected < 3_002) {
      WatchResponse response = watched.next();
      assertThat(response.getEventsCount()).isPositive();
      for (var event : response.getEventsList()) {
        assertThat(event.getKv().getModRevision()).isEqualTo(expected);
        assertThat(event.getKv().getValue().toStringUtf8()).isEqualTo("" + (expected - 2));
        assertThat(event.hasPrevKv()).isEqualTo(expected >= 9);
        expected++;
      }
    }
    more.get(30, TimeUnit.SECONDS);
  }

  private void restart() throws Exception {
    member.stop(STOP_NANOS);
    member = start(MemberConfig.of("default", directory));
  }

  private record Watched(WatchSession session, LinkedBlockingQueue<byte[]> responses) {
    WatchResponse next() throws Exception {
      byte[] bytes = responses.poll(30, TimeUnit.SECONDS);
      assertThat(bytes).as("a watch response within 30 s").isNotNull();
      return WatchResponse.parseFrom(bytes);
    }
  }

  private Watched watch(WatchCreateRequest request) {
    LinkedBlockingQueue<byte[]> responses = new LinkedBlockingQueue<>();
    WatchSession[] session = new WatchSession[1];
    CountDownLatch opened = new CountDownLatch(1);
    session[0] =
        member
            .watches()
            .open(
                () -> {
                  try {
                    opened.await();
                  } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                  }
                  for (Encoded next = session[0].poll(); next != null; next = session[0].poll()) {
                    responses.add(next.toByteArray());
                  }
                });
    opened.countDown();
    session[0].create(request);
    return new Watched(session[0], responses);
  }

  private byte[] put(String key, String value) {
    return await(
        reply -> member.kv().put(Request.Put.of(Bytes.utf8(key), Bytes.utf8(value)), Caller.LOCAL, reply));
  }

  private RangeResponse range(String from, String to) throws Exception {
    return RangeResponse.parseFrom(
        await(
            reply ->
                member.kv().range(Request.Range.of(Bytes.utf8(from), Bytes.utf8(to)), Caller.LOCAL, reply)));
  }

  private static com.google.protobuf.ByteString utf8(String text) {
    return com.google.protobuf.ByteString.copyFromUtf8(text);
  }

  private static byte[] await(Consumer<Reply<Encoded>> call) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    call.accept(
        new Reply<>() {
          @Override
          public void complete(Encoded encoded) {
            answer.complete(encoded.toByteArray());
          }

          @Override
          public void refuse(EtcdException why) {
            answer.completeExceptionally(why);
          }
        });
    try {
      return answer.get(30, TimeUnit.SECONDS);
    } catch (Exception e) {
      throw new IllegalStateException(e.getCause() == null ? e : e.getCause());
    }
  }

  private Member start(MemberConfig config) throws Exception {
    CountDownLatch ready = new CountDownLatch(1);
    List<Throwable> failures = new ArrayList<>();
    Lifecycle lifecycle =
        new Lifecycle() {
          @Override
          public void ready() {
            ready.countDown();
          }

          @Override
          public void halted(String what, Throwable cause) {
            failures.add(cause);
            cause.printStackTrace();
          }
        };
    MemoryBudget memory = new MemoryBudget(LiveMember.MEMORY_BYTES);
    World real = RealWorld.create(2);
    World world = new World(clock, real.disk(), real.loops(), real.random());
    MemberContext context = new MemberContext(world, memory, new NoLinks(), lifecycle);
    Member started = Member.start(context, config, FirstStart.founding(config));
    assertThat(ready.await(30, TimeUnit.SECONDS)).as("ready within 30 s; failures %s", failures).isTrue();
    return started;
  }
}
