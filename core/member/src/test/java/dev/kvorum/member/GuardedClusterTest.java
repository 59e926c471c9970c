package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.AuthenticateResponse;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvorum.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.access.Access;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.AuthRequest.Permission;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Several members with authentication on, one of which has not heard the latest.
class GuardedClusterTest {
  private static final Caller ROOT = Caller.LOCAL.as(new Login("root", 0));
  private static final Caller ANN = Caller.LOCAL.as(new Login("ann", 0));

  @TempDir Path directory;
  @AutoClose private LiveCluster cluster;
  private LiveMember leader;
  private LiveMember behind;

  @BeforeEach
  void start() throws Exception {
    cluster =
        LiveCluster.found(
            directory, 3, config -> config.withLog(log -> log.withSnapshotEntries(100).withCatchupEntries(10)));
    leader = cluster.leader();
    behind = cluster.follower();
    leader.grant(7, 600);
    leader.put("ann's", "v", 7);
    ask(new AuthRequest.UserAdd("root", "", new AuthRequest.UserAdd.Options(true), ""));
    ask(new AuthRequest.UserGrantRole("root", "root"));
    ask(new AuthRequest.UserAdd("ann", "", null, ""));
    ask(new AuthRequest.RoleAdd("reader"));
    ask(new AuthRequest.RoleGrantPermission(
        "reader", new Permission(Permission.READ, Bytes.utf8("ann's"), Bytes.EMPTY)));
    ask(new AuthRequest.UserGrantRole("ann", "reader"));
    ask(new AuthRequest.Enable());
  }

  private byte[] ask(AuthRequest request) throws Exception {
    return LiveMember.ask(reply -> leader.member.auth().ask(request, ROOT, reply));
  }

  /// Of the changes that the leader's database brings along, the member has heard none.
  @Test
  void aTokenEndsWithThePasswordAlsoWhereTheDatabaseCameFromTheLeader() throws Exception {
    String token =
        AuthenticateResponse.parseFrom(ask(new AuthRequest.Authenticate("ann", "", "drawn"))).getToken();
    cluster.converge();
    assertThat(userOf(token)).isEqualTo("ann");
    cluster.network.cutOff(behind.member.memberId());
    ask(new AuthRequest.UserChangePassword("ann", "", ""));
    for (int i = 0; i < 150; i++) {
      ask(new AuthRequest.UserList());
    }
    cluster.network.heal();
    cluster.converge();
    ask(new AuthRequest.UserList()); // when this is applied, the database is in place with all that it means
    cluster.converge();
    assertThatThrownBy(() -> userOf(token)).hasMessage("etcdserver: invalid auth token");
  }

  @Test
  void aTokenIsGoodWhereItIsNotKnownYetThatTokensAreAskedFor() throws Exception {
    ask(new AuthRequest.Disable());
    cluster.converge();
    cluster.network.holdBack(behind.member.memberId());
    ask(new AuthRequest.Enable());
    String token =
        AuthenticateResponse.parseFrom(ask(new AuthRequest.Authenticate("ann", "", "drawn"))).getToken();
    CompletableFuture<String> user = admitted(token);
    cluster.network.heal();
    assertThat(user.get(30, TimeUnit.SECONDS)).isEqualTo("ann");

    ask(new AuthRequest.Disable());
    cluster.converge();
    assertThat(admitted(token)).as("a token that is of no use any more holds nobody up").isCompletedWithValue("");

    cluster.network.cutOff(behind.member.memberId());
    Await.until("no leader", () -> !behind.member.hasLeader());
    assertThat(admitted("stray.999999")).as("nor one of another cluster, without a leader").isCompletedWithValue("");
  }

  private CompletableFuture<String> admitted(String token) {
    CompletableFuture<String> user = new CompletableFuture<>();
    behind.member.admission().admit(
        Access.BY_CONTENT,
        new Caller(token, null, "test", Runnable::run),
        known -> user.complete(known.login().user()),
        (known, why) -> user.completeExceptionally(why));
    return user;
  }

  /// The user of `token` according to the lagging member.
  private String userOf(String token) throws Exception {
    CompletableFuture<byte[]> user = new CompletableFuture<>();
    behind.member.admission().recognize(
        new Caller(token, null, "test", Runnable::run),
        known -> user.complete(Bytes.utf8(known.login().user()).array()),
        user::completeExceptionally);
    return Bytes.wrap(LiveMember.await(user)).toUtf8();
  }

  /// Otherwise any client that reaches a member could fill all members' disks.
  @Test
  void whatNobodyAsksForIsWrittenIntoNoLog() throws Exception {
    long before = leader.member.committedIndex();
    for (int i = 0; i < 20; i++) {
      assertThatThrownBy(() -> leader.put("k", "v")).hasMessage("etcdserver: user name is empty");
    }
    assertThat(leader.member.committedIndex()).isLessThan(before + 20);
  }

  /// Only the leader knows them all.
  @Test
  void nobodyIsToldTheKeysOfALeaseThatHeMayNotRead() throws Exception {
    cluster.converge();
    assertThat(LeaseTimeToLiveResponse.parseFrom(keysOfLease()).getKeysCount()).isEqualTo(1);
    cluster.network.holdBack(behind.member.memberId());
    Request.Put put = new Request.Put(Bytes.utf8("secret"), Bytes.EMPTY, 7, false, false, false);
    LiveMember.ask(reply -> leader.member.kv().put(put, ROOT, reply));
    assertThatThrownBy(this::keysOfLease).hasMessage("etcdserver: permission denied");
    cluster.network.heal();
  }

  private byte[] keysOfLease() throws Exception {
    LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(7).setKeys(true).build();
    return LiveMember.ask(reply -> behind.member.leases().timeToLive(request, ANN, reply));
  }
}
