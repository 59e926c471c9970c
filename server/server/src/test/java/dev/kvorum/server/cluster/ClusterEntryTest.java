package dev.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.server.TestServer;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.peer.Dialling;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// First starts beside a cluster that is said to run.
class ClusterEntryTest {
  private static final String OWN = "http://127.0.0.1:1";
  private static final List<String> CLIENTS = List.of("http://127.0.0.1:2379");

  private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

  /// Bound, but not listening.
  private final Socket silent = new Socket();
  @AutoClose private FakeMembers others;

  @BeforeEach
  void bind() throws IOException {
    silent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    others = new FakeMembers();
  }

  @AfterEach
  void stop() throws IOException {
    silent.close();
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /// @param state `new` or `existing`
  private Origin enter(String state, String others, String... more) throws IOException {
    String[] words = new String[5 + more.length];
    words[0] = "--name=self";
    words[1] = "--initial-advertise-peer-urls=" + OWN;
    words[2] = "--initial-cluster=self=" + OWN + others;
    words[3] = "--initial-cluster-state=" + state;
    words[4] = "--initial-cluster-token=tok1";
    System.arraycopy(more, 0, words, 5, more.length);
    ServerConfig config = TestServer.parse(words);
    return new ClusterEntry(config, loops.next(), Dialling.PLAIN, TimeUnit.SECONDS.toNanos(20)).origin();
  }

  private static ClusterMember running(FakeMembers at) {
    return new ClusterMember(0xaL, List.of(at.url()), false, "a", CLIENTS);
  }

  private static final ClusterMember ADDED = ClusterMember.voter(0xbL, List.of(OWN));

  @Test
  void foundersThatNobodyAnswersFound() throws Exception {
    Origin origin = enter("new", ",a=http://127.0.0.1:" + silent.getLocalPort());
    assertThat(origin).isInstanceOf(Origin.Founder.class);
    assertThat(origin.memberId()).isEqualTo(MemberIds.ofBootstrap(List.of(OWN), "tok1"));
  }

  @Test
  void whoHasServedInThisClusterDoesNotFoundItAgain() throws Exception {
    long id = MemberIds.ofBootstrap(List.of(OWN), "tok1");
    others.members("c", running(others), new ClusterMember(id, List.of(OWN), false, "self", CLIENTS));
    assertThatThrownBy(() -> enter("new", ",a=" + others.url()))
        .hasMessage("member " + MemberIds.toHex(id) + " has already been bootstrapped");
  }

  @Test
  void whoWasKnownButNeverServedFounds() throws Exception {
    long id = MemberIds.ofBootstrap(List.of(OWN), "tok1");
    others.members("c", running(others), ClusterMember.voter(id, List.of(OWN)));
    assertThat(enter("new", ",a=" + others.url())).isInstanceOf(Origin.Founder.class);
  }

  @Test
  void anAddedMemberTakesItsIdFromTheCluster() throws Exception {
    others.members("c", running(others), ADDED).version("3.7.4", "3.7.0").downgrading(false);
    assertThat(enter("existing", ",a=" + others.url()))
        .isEqualTo(new Origin.Addition(0xb, new RemoteCluster(0xc, List.of(running(others), ADDED))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMemberThatHasNotAppliedTheAdditionDoesNotKeepTheNewOneOut(boolean isLearner) throws Exception {
    try (FakeMembers one = new FakeMembers();
        FakeMembers other = new FakeMembers()) {
      FakeMembers askedFirst = one.url().compareTo(other.url()) < 0 ? one : other;
      FakeMembers current = askedFirst == one ? other : one;
      ClusterMember late = new ClusterMember(0xdL, List.of(askedFirst.url()), isLearner, "r", CLIENTS);
      askedFirst.members("c", running(current), late).version("3.7.4", "3.7.0").downgrading(false);
      current.members("c", running(current), ADDED, late).version("3.7.4", "3.7.0").downgrading(false);

      assertThat(enter("existing", ",a=" + current.url() + ",r=" + askedFirst.url()).memberId()).isEqualTo(0xb);
    }
  }

  @Test
  void nobodyToAskIsNoWayIn() {
    assertThatThrownBy(() -> enter("existing", ",a=http://127.0.0.1:" + silent.getLocalPort()))
        .hasMessage(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs");
  }

  @Test
  void whoWasNotAddedStaysOut() throws Exception {
    others.members("c", running(others)).version("3.7.4", "3.7.0");
    assertThatThrownBy(() -> enter("existing", ",a=" + others.url()))
        .hasMessage(
            "error validating peerURLs {ClusterID:c Members:[&{ID:a RaftAttributes:{PeerURLs:[" + others.url()
                + "] IsLearner:false} Attributes:{Name:a ClientURLs:[http://127.0.0.1:2379]}}] "
                + "RemovedMemberIDs:[]}: member count is unequal");
  }

  @Test
  void whoWasAddedUnderAnotherAddressIsToldWhose() throws Exception {
    others.members("c", running(others), ClusterMember.voter(0xb, List.of("http://127.0.0.1:3")));
    assertThatThrownBy(() -> enter("existing", ",a=" + others.url()))
        .hasMessageStartingWith("error validating peerURLs {ClusterID:c ")
        .hasMessageEndingWith(
            "PeerURLs: no match found for existing member (b, [http://127.0.0.1:3]), last resolver error "
                + "(resolved urls: \"http://127.0.0.1:3\" != \"http://127.0.0.1:1\")");
  }

  @Test
  void aClusterOfANewerVersionIsNotJoined() throws Exception {
    others.members("c", running(others), ADDED).version("3.8.0", "3.8.0").downgrading(false);
    assertThatThrownBy(() -> enter("existing", ",a=" + others.url()))
        .hasMessage("incompatible with current running cluster");
  }

  @Test
  void aClusterOnItsWayDownToOurVersionIsJoined() throws Exception {
    others.members("c", running(others), ADDED).version("3.8.0", "3.8.0").downgrading(true);
    assertThat(enter("existing", ",a=" + others.url()).memberId()).isEqualTo(0xb);
  }

  @Test
  void aClusterOfOlderMembersIsJoined() throws Exception {
    others.members("c", running(others), ADDED).version("3.6.17", "3.6.0");
    assertThat(enter("existing", ",a=" + others.url()).memberId()).isEqualTo(0xb);
  }

  @Test
  void aClusterOf35IsNotJoined() throws Exception {
    others.members("c", running(others), ADDED).version("3.5.21", "3.5.0");
    assertThatThrownBy(() -> enter("existing", ",a=" + others.url()))
        .hasMessage("incompatible with current running cluster");
  }

  @Test
  void aClusterWithoutAVersionIsNotJoined() throws Exception {
    others.members("c", running(others), ADDED).version("3.7.4", "not_decided").downgrading(false);
    assertThatThrownBy(() -> enter("existing", ",a=" + others.url()))
        .hasMessage("incompatible with current running cluster");
  }

  @Test
  void moreLearnersThanAllowedAreRefused() throws Exception {
    others
        .members("c", running(others), ClusterMember.learner(0xb, List.of(OWN)))
        .version("3.7.4", "3.7.0")
        .downgrading(false);
    assertThat(enter("existing", ",a=" + others.url()).memberId()).isEqualTo(0xb);
    assertThatThrownBy(() -> enter("existing", ",a=" + others.url(), "--max-learners=0"))
        .hasMessage("membership: too many learner members in cluster");
  }

  @Test
  void joiningByDiscoveryIsRefused() {
    assertThatThrownBy(
            () ->
                new ClusterEntry(
                        TestServer.parse(
                            "--initial-cluster-state=existing", "--discovery-token=t", "--discovery-endpoints=x:1"),
                        loops.next(),
                        Dialling.PLAIN,
                        1)
                    .origin())
        .hasMessage("discovery URL should not be set when joining existing initial cluster");
  }
}
