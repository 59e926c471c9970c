package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.WatchCancelReason;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.watch.ResumingClient;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.AuthRequest.Permission;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A user loses the permission for one of two watchers of a stream.
class WatchPermissionTest {
  private static final Caller ROOT = Caller.LOCAL.as(new Login("root", 0));
  private static final Login APP = new Login("app", 0);
  private static final String DENIED = WatchCancelReason.PERMISSION_DENIED.text();

  @TempDir Path directory;
  @AutoClose private LiveMember live;

  @BeforeEach
  void start() throws Exception {
    live = LiveMember.start(directory);
    for (String user : List.of("root", "app")) {
      change(new AuthRequest.UserAdd(user, "", new AuthRequest.UserAdd.Options(true), ""));
    }
    change(new AuthRequest.UserGrantRole("root", "root"));
    for (String key : List.of("lost", "kept")) {
      change(new AuthRequest.RoleAdd(key));
      change(new AuthRequest.RoleGrantPermission(key, new Permission(Permission.READ, Bytes.utf8(key), Bytes.EMPTY)));
      change(new AuthRequest.UserGrantRole("app", key));
    }
  }

  private void change(AuthRequest request) throws Exception {
    LiveMember.ask(reply -> live.member.auth().ask(request, ROOT, reply));
  }

  private static WatchResponse create(TestWatch watch, String key) throws Exception {
    watch.session.create(WatchCreateRequest.newBuilder().setKey(bytes(key)).build(), APP);
    return watch.created();
  }

  private TestWatch watchBoth(ResumingClient library) throws Exception {
    TestWatch watch = new TestWatch(live);
    watch.session.library(library);
    create(watch, "lost");
    create(watch, "kept");
    return watch;
  }

  private void revoke() throws Exception {
    change(new AuthRequest.Enable());
    change(new AuthRequest.UserRevokeRole("app", "lost"));
  }

  @Test
  void aClientThatShowsTheReasonLosesOnlyThatWatcher() throws Exception {
    TestWatch watch = watchBoth(ResumingClient.EXACT);
    revoke();
    WatchResponse last = watch.next();
    assertThat(last.getCanceled()).isTrue();
    assertThat(last.getWatchId()).isZero();
    assertThat(last.getCancelReason()).isEqualTo(DENIED);
    assertThat(watch.session.status()).isNull();
  }

  @Test
  void theStreamOfGosClientEndsAndTheResumedWatcherIsRefusedWithTheReason() throws Exception {
    TestWatch watch = watchBoth(ResumingClient.GO);
    revoke();
    Await.until("the stream is to end", () -> watch.session.status() != null);
    assertThat(watch.session.status()).extracting(EtcdException::code).isEqualTo(GrpcCode.UNAVAILABLE);
    assertThat(watch.session.poll()).isNull();
    TestWatch resumed = new TestWatch(live);
    assertThat(create(resumed, "lost").getCancelReason()).isEqualTo(DENIED);
    assertThat(create(resumed, "kept").getCanceled()).isFalse();
  }

  @Test
  void anotherWatcherOfThatStreamDoesNotResumeFromACompactedRevision() throws Exception {
    TestWatch watch = watchBoth(ResumingClient.GO);
    live.put("other", "1");
    long revision = live.put("other", "2");
    live.compact(revision, true);
    revoke();
    WatchResponse progress = watch.next();
    assertThat(progress.getWatchId()).isOne();
    assertThat(progress.getCanceled()).isFalse();
    assertThat(progress.getHeader().getRevision()).isEqualTo(revision);
  }
}
