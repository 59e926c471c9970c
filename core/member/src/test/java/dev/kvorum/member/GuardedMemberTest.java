package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event.EventType;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.Request;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member with authentication on.
class GuardedMemberTest {
  private static final Caller ROOT = Caller.LOCAL.as(new Login("root", 0));

  @TempDir Path directory;
  private final HeldClock clock = new HeldClock();
  @AutoClose private LiveMember live;

  @BeforeEach
  void start() throws Exception {
    live = LiveMember.start(LiveMember.config(directory), clock);
    live.grant(7, 1);
    live.put("leased", "v", 7);
    for (AuthRequest request : List.of(
        new AuthRequest.UserAdd("root", "", new AuthRequest.UserAdd.Options(true), ""),
        new AuthRequest.UserGrantRole("root", "root"),
        new AuthRequest.Enable())) {
      LiveMember.ask(reply -> live.member.auth().ask(request, Caller.LOCAL, reply));
    }
  }

  /// The member revokes them itself, without a login.
  @Test
  void leasesEndWithTheirKeysStill() throws Exception {
    TestWatch watch = new TestWatch(live);
    WatchCreateRequest all =
        WatchCreateRequest.newBuilder().setKey(LiveMember.bytes("leased")).setStartRevision(2).build();
    watch.session.create(all, ROOT.login());
    clock.release();
    EventType last = EventType.PUT;
    while (last != EventType.DELETE) {
      WatchResponse next = watch.next();
      assertThat(next.getCancelReason()).isEmpty();
      last = next.getEventsCount() == 0 ? last : next.getEvents(next.getEventsCount() - 1).getType();
    }
    watch.session.close();
  }

  /// A caller in the same process is also anonymous, unless it presents credentials.
  @Test
  void thereIsNoWayInBesideTheDoor() {
    Request.Range range = Request.Range.of(Bytes.utf8("leased"), Bytes.EMPTY);
    assertThatThrownBy(() -> LiveMember.ask(reply -> live.member.kv().range(range, Caller.LOCAL, reply)))
        .hasMessage("etcdserver: user name is empty");
    assertThatThrownBy(() -> live.put("x", "v")).hasMessage("etcdserver: user name is empty");
  }
}
