package dev.kvorum.inspect;

import static dev.kvorum.member.LiveMember.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.inspectpb.Contender;
import dev.kvorum.api.inspectpb.LeaseInfo;
import dev.kvorum.api.inspectpb.LeasesRequest;
import dev.kvorum.api.inspectpb.LeasesResponse;
import dev.kvorum.api.inspectpb.LocksRequest;
import dev.kvorum.api.inspectpb.LocksResponse;
import dev.kvorum.api.inspectpb.WatcherInfo;
import dev.kvorum.api.inspectpb.WatchersRequest;
import dev.kvorum.api.inspectpb.WatchersResponse;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.inspect.coordination.CoordinationService;
import dev.kvorum.inspect.diagnosis.SecurityFiles;
import dev.kvorum.inspect.diagnosis.ServerProgram;
import dev.kvorum.member.Extension;
import dev.kvorum.member.LiveCluster;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.Member;
import dev.kvorum.member.concurrency.LockService;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.member.watch.WatchSession;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.AuthRequest.Permission;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The lists of watchers, leases and locks of running members.
class CoordinationTest {
  private static final Caller ROOT = caller("10.0.0.1:1", "root");
  private static final Caller ANN = caller("10.0.0.2:2", "ann");
  private static final Extension.Factory INSPECTION =
      (local, actions) ->
          List.of(new InspectionServices(local, new ServerProgram("", false), SecurityFiles.NONE, null, null));

  @TempDir Path directory;

  private LiveMember start() throws Exception {
    return LiveMember.start(LiveMember.config(directory), INSPECTION);
  }

  private static CoordinationService coordination(LiveMember live) {
    return Objects.requireNonNull(live.member.extension(InspectionServices.class)).coordination();
  }

  @Test
  void onlyAWatcherWhoseClientDoesNotReadLags() throws Exception {
    try (LiveMember live = start()) {
      watch(live, "quiet", 1);
      WatchSession slow = watch(live, "busy", 1);
      live.put("other", "");
      live.put("busy", "");
      live.put("other", "");
      WatchersResponse found = watchers(live, WatchersRequest.newBuilder());
      assertThat(found.getWatchersList()).extracting(WatcherInfo::getLagRevisions).containsExactly(2L, 0L);
      assertThat(found.getLagging()).isOne();
      WatcherInfo first = found.getWatchers(0);
      assertThat(List.of(first.getKey(), first.getRangeEnd())).containsExactly(bytes("busy"), bytes(""));
      assertThat(List.of(first.getClient(), first.getUser())).containsExactly("10.0.0.2:2", "ann");
      assertThat(first.getQueuedBytes()).isPositive();
      Await.until("all is read", () -> slow.poll() == null);
      assertThat(watchers(live, WatchersRequest.newBuilder()).getLagging()).isZero();
    }
  }

  @Test
  void manyUnsyncedWatchersAreCountedAndFitIntoTheAnswerOfAPeer() throws Exception {
    try (LiveMember live = start()) {
      String key = "k".repeat(2000);
      watch(live, key, 2500); // the unread confirmations fill the outbox
      watch(live, "quiet", 1500);
      assertThat(watchers(live, WatchersRequest.newBuilder().setPrefix(bytes("q"))).getTotal()).isEqualTo(1500);
      live.put(key, "");
      WatchersResponse found = watchers(live, WatchersRequest.newBuilder().setLimit(1000));
      assertThat(List.of(found.getTotal(), found.getLagging())).containsExactly(4000L, 2500L);
      assertThat(found.getWatchersList()).hasSize(1000).allMatch(WatcherInfo::getIsTruncated);
      assertThat(found.getSerializedSize()).isLessThan(1 << 20);
      assertThatThrownBy(() -> watchers(live, WatchersRequest.newBuilder().setLimit(-1))).hasMessageContaining("limit");
      assertThatThrownBy(() -> watchers(live, WatchersRequest.newBuilder().setPrefix(bytes(key.repeat(3)))))
          .hasMessageContaining("prefix");
    }
  }

  @Test
  void aFollowerAsksTheOthersAndAlsoAnswersWithoutThem() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(directory, 3, config -> config, INSPECTION)) {
      LiveMember leader = cluster.leader();
      LiveMember follower = cluster.follower();
      lock(leader, ROOT);
      watch(leader, "a", 2);
      watch(follower, "b", 1);
      cluster.converge();
      assertThat(watchers(follower, WatchersRequest.newBuilder()).getTotal()).isEqualTo(3);
      assertThat(lease(follower).getRemainingSeconds()).isBetween(500L, 601L);
      assertThat(holder(follower, ROOT).getClient()).isEqualTo(ROOT.remote());
      call(follower.member.leases()::keepAlive, LeaseKeepAliveRequest.newBuilder().setID(7).build(), ANN);
      assertThat(holder(leader, ROOT).getClient()).isEqualTo(ANN.remote());

      cluster.network.cutOff(follower.member.memberId());
      WatchersResponse alone = watchers(follower, WatchersRequest.newBuilder());
      assertThat(alone.getTotal()).isOne();
      assertThat(alone.getMissingMemberIdsList()).hasSize(2);
      assertThat(lease(follower).getRemainingSeconds()).isEqualTo(-1);
      assertThat(lease(follower).getKeysList()).containsExactly(bytes("job/7"));
      assertThat(holder(follower, ROOT).getLease()).isEqualTo(7);
      cluster.network.heal();
    }
  }

  @Test
  void onlyRootLearnsTheClientOfALock() throws Exception {
    try (LiveMember live = start()) {
      for (AuthRequest request :
          List.of(
              new AuthRequest.UserAdd("root", "", new AuthRequest.UserAdd.Options(true), ""),
              new AuthRequest.UserAdd("ann", "", new AuthRequest.UserAdd.Options(true), ""),
              new AuthRequest.RoleAdd("jobs"),
              new AuthRequest.RoleGrantPermission(
                  "jobs", new Permission(Permission.READ_WRITE, Bytes.utf8("job/"), Bytes.utf8("job0"))),
              new AuthRequest.UserGrantRole("ann", "jobs"),
              new AuthRequest.UserGrantRole("root", "root"),
              new AuthRequest.Enable())) {
        call(live.member.auth()::ask, request, ROOT);
      }
      lock(live, ANN);
      assertThatThrownBy(() -> lock(live, ROOT)).hasMessageContaining("lease already exists");
      Contender holder = holder(live, ROOT);
      assertThat(List.of(holder.getClient(), holder.getUser())).containsExactly(ANN.remote(), "ann");
      assertThat(holder(live, ANN)).isEqualTo(holder.toBuilder().clearClient().clearUser().build());
    }
  }

  private static Caller caller(String address, String user) {
    return new Caller(null, null, address, Runnable::run).as(new Login(user, 0));
  }

  private static <Q> byte[] call(Rpc.Handler<Q> method, Q request, Caller caller) throws InterruptedException {
    return LiveMember.ask(reply -> method.call(request, caller, reply));
  }

  private static void lock(LiveMember live, Caller caller) throws InterruptedException {
    Member member = live.member;
    call(member.leases()::grant, LeaseGrantRequest.newBuilder().setID(7).setTTL(600).build(), caller);
    LockService locks = new LockService(member.kv(), member.leases(), member.watches(), member.turns());
    call(locks::lock, LockRequest.newBuilder().setName(bytes("job")).setLease(7).build(), caller);
  }

  private static WatchSession watch(LiveMember live, String key, int count) throws Exception {
    WatchSession session = live.member.watches().open(() -> {});
    session.client(ANN.client());
    for (int i = 0; i < count; i++) {
      session.create(WatchCreateRequest.newBuilder().setKey(bytes(key)).build(), ANN.login());
    }
    assertThat(watchers(live, WatchersRequest.newBuilder().setPrefix(bytes(key))).getTotal()).isEqualTo(count);
    return session;
  }

  private static WatchersResponse watchers(LiveMember live, WatchersRequest.Builder request) throws Exception {
    return WatchersResponse.parseFrom(call(coordination(live)::watchers, request.build(), ROOT));
  }

  private static LeaseInfo lease(LiveMember live) throws Exception {
    byte[] page = call(coordination(live)::leases, LeasesRequest.getDefaultInstance(), ROOT);
    return LeasesResponse.parseFrom(page).getLeases(0);
  }

  private static Contender holder(LiveMember live, Caller caller) throws Exception {
    byte[] page = call(coordination(live)::locks, LocksRequest.getDefaultInstance(), caller);
    return LocksResponse.parseFrom(page).getLocks(0).getHolder();
  }
}
