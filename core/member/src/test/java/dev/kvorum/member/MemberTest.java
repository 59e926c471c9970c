package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.ask;
import static dev.kvorum.member.LiveMember.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.AuthStatusResponse;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantResponse;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real member on a real directory, without sockets.
class MemberTest {
  @TempDir Path directory;
  private final HeldClock clock = new HeldClock();
  @AutoClose private LiveMember live;

  @BeforeEach
  void start() throws Exception {
    live = LiveMember.start(MemberConfig.of("default", directory), clock);
  }

  @Test
  void whatWasPutIsReadAndKeptOverARestart() throws Exception {
    long revision = live.put("a", "1");
    assertThat(revision).isEqualTo(2);
    live.put("b", "2");
    assertThat(range("a", "c").getKvsList()).extracting(kv -> kv.getValue().toStringUtf8()).containsExactly("1", "2");

    live.close();
    start();
    RangeResponse after = range("a", "c");
    assertThat(after.getCount()).isEqualTo(2);
    assertThat(after.getHeader().getRevision()).isEqualTo(3);
    assertThat(after.getHeader().getRaftTerm()).isGreaterThan(1);
    live.put("c", "3");
    assertThat(range("c", "d").getKvs(0).getModRevision()).isEqualTo(4);
  }

  @Test
  void anUnknownLeaseIsRefusedAndChangesNothing() throws Exception {
    assertThatThrownBy(() -> live.put("k", "v", 42)).hasMessageContaining("etcdserver: requested lease not found");
    assertThat(range("k", "l").getCount()).isZero();
  }

  /// Clients that were given a user go on without it when they hear that.
  @Test
  void aMemberWithoutAuthenticationSaysSo() throws Exception {
    long revision = live.put("a", "1");
    AuthenticateRequest request = AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build();
    assertThatThrownBy(() -> ask(reply -> live.member.auth().authenticate(request, Caller.LOCAL, reply)))
        .hasMessageContaining("authentication is not enabled");
    AuthStatusResponse status =
        AuthStatusResponse.parseFrom(
            ask(reply -> live.member.auth().status(new AuthRequest.Status(), Caller.LOCAL, reply)));
    assertThat(status.getEnabled()).isFalse();
    assertThat(status.getAuthRevision()).isEqualTo(1);
    assertThat(status.getHeader().getRevision()).isEqualTo(revision);
  }

  @Test
  void aLeaseEndsWithItsKeys() throws Exception {
    LeaseGrantResponse lease = live.grant(0, 3);
    assertThat(lease.getTTL()).isEqualTo(3);
    TestWatch watched = new TestWatch(live);
    watched.create(WatchCreateRequest.newBuilder().setKey(bytes("leased")));
    watched.created(); // it watches from here on, not from before
    live.put("leased", "", lease.getID());
    assertThat(watched.next().getEvents(0).getType().name()).isEqualTo("PUT");
    clock.release();
    assertThat(watched.next().getEvents(0).getType().name()).isEqualTo("DELETE");
  }

  @Test
  void aWatchFromThePastMeetsThePresentWithoutLossOrRepeat() throws Exception {
    for (int i = 0; i < 2_500; i++) {
      live.put("w" + i % 7, "" + i);
    }
    TestWatch watched = new TestWatch(live);
    watched.create(
        WatchCreateRequest.newBuilder().setKey(bytes("w")).setRangeEnd(bytes("x")).setStartRevision(2).setPrevKv(true));
    CompletableFuture<Void> more =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 2_500; i < 3_000; i++) {
                live.putSoon("w" + i % 7, "" + i).join();
              }
            });
    watched.created();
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

  private RangeResponse range(String from, String to) throws Exception {
    Request.Range range = Request.Range.of(Bytes.utf8(from), Bytes.utf8(to));
    return RangeResponse.parseFrom(ask(reply -> live.member.kv().range(range, Caller.LOCAL, reply)));
  }
}
