package dev.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.PeerApi.LeaseTimes;
import dev.kvorum.member.peer.PeerApi.ServerVersions;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.RemoteCluster;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpDeadlines;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.Listener;
import dev.kvorum.server.peer.Dialling;
import dev.kvorum.server.peer.PeerAnswer;
import dev.kvorum.server.peer.PeerClient;
import dev.kvorum.server.peer.PeerRequest;
import dev.kvorum.server.peer.StubMember;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.schema.Version;
import dev.kvorum.testing.Ports;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Both ends of what members ask each other, with a socket between them.
class PeerQuestionsTest {
  private static final long CLUSTER = StubMember.CLUSTER;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final ClusterMember MEMBER =
      new ClusterMember(-5, List.of("http://a:2380"), true, "ä", List.of("http://a:2379"));

  private final EventLoops loops = new EventLoops(1);
  private final PeerClient client = new PeerClient(loops.next(), Dialling.PLAIN);
  private final StubMember member = new StubMember(1, Path.of("unused"));
  private volatile HttpHandler handler = new PeerEndpoints(member);
  private Listener listener;
  private GoUrl url;

  @BeforeEach
  void serve() throws Exception {
    InetSocketAddress reserved = new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve());
    listener = Listener.bind(reserved, loops, Connections.unlimited());
    HttpDeadlines deadlines = HttpDeadlines.ofPeers(TIMEOUT_NANOS, TIMEOUT_NANOS);
    HttpFront front = new HttpFront(exchange -> handler.handle(exchange), new MemoryBudget(64 << 20), deadlines);
    listener.serve(Entrance.OPEN, front::addTo);
    url = GoUrl.parse("http://127.0.0.1:" + listener.address().getPort());
  }

  @AfterEach
  void stop() {
    client.close();
    listener.stop();
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private <A> A ask(PeerQuestion<A> question) throws Exception {
    return ask(CLUSTER, question);
  }

  private <A> A ask(long clusterId, PeerQuestion<A> question) throws Exception {
    CompletableFuture<A> answer = new CompletableFuture<>();
    question.ask(
        new PeerHttpApi(client, List.of(url), clusterId, TIMEOUT_NANOS),
        Reply.of(answer::complete, answer::completeExceptionally));
    try {
      return answer.get(30, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw (EtcdException) e.getCause();
    }
  }

  private static <A> PeerQuestion<A> of(PeerQuestion<A> question) {
    return question;
  }

  @Test
  void notFoundProvesEtcdOnlyIfAMemberAnswersAtThatUrl() {
    PeerQuestion<byte[]> call = (peer, reply) -> peer.call("status", new byte[0], reply);
    HttpHandler kvorum = handler;
    HttpHandler etcd =
        exchange -> {
          exchange.answerWith(PeerEndpoints.CLUSTER_ID, Long.toHexString(CLUSTER));
          exchange.answer(HttpAnswer.of(200, PeerEndpoints.JSON, "[]"));
        };

    handler = exchange -> exchange.answer(HttpAnswer.notFound());
    assertThat(refusalOf(call).code()).isEqualTo(GrpcCode.UNAVAILABLE);

    handler = onlyMembers(exchange -> exchange.answer(HttpAnswer.of(200, "text/html", "a default page")));
    assertThat(refusalOf(call).code()).isEqualTo(GrpcCode.UNAVAILABLE);

    handler = onlyMembers(etcd);
    assertThat(refusalOf(call).code()).isEqualTo(GrpcCode.UNIMPLEMENTED);
    assertThat(refusalOf(call).text()).isNotEqualTo(PeerMethods.NOT_FORWARDED);

    handler = onlyMembers(kvorum);
    member.says(new RemoteCluster(CLUSTER, List.of(MEMBER)));
    assertThat(refusalOf(call).text()).isEqualTo(PeerMethods.NOT_FORWARDED);
  }

  private EtcdException refusalOf(PeerQuestion<byte[]> call) {
    return Assertions.catchThrowableOfType(EtcdException.class, () -> ask(call));
  }

  private static HttpHandler onlyMembers(HttpHandler members) {
    return exchange -> {
      if (exchange.query().path().equals(PeerEndpoints.MEMBERS)) {
        members.handle(exchange);
      } else {
        exchange.answer(HttpAnswer.notFound());
      }
    };
  }

  @Test
  void answersArriveAsTheyWereGiven() throws Exception {
    Caller local = Caller.LOCAL;
    RemoteCluster cluster = new RemoteCluster(CLUSTER, List.of(MEMBER, ClusterMember.voter(7, List.of())));
    member.says(cluster);
    assertThat(this.<RemoteCluster>ask((peer, reply) -> peer.members(local, reply))).isEqualTo(cluster);
    ServerVersions versions = new ServerVersions(Version.SERVER, Version.V3_6, null);
    member.says(versions);
    assertThat(this.<ServerVersions>ask((peer, reply) -> peer.versions(local, reply))).isEqualTo(versions);
    member.says(true);
    assertThat(this.<Boolean>ask((peer, reply) -> peer.isDowngrading(local, reply))).isTrue();
    member.says(12L);
    assertThat(this.<Long>ask((peer, reply) -> peer.renewLease(local, -9, reply))).isEqualTo(12);
    assertThat(member.asked()).isEqualTo("renew -9");
    LeaseTimes times = new LeaseTimes(3, 10, List.of(Bytes.utf8("a"), Bytes.wrap(new byte[] {-1, 0})));
    member.says(times);
    assertThat(this.<LeaseTimes>ask((peer, reply) -> peer.leaseTimeToLive(local, 9, true, reply))).isEqualTo(times);
    assertThat(member.asked()).isEqualTo("time to live 9 true");
    KeyHash hash = new KeyHash(8, -2, -1, 7);
    member.says(hash);
    assertThat(this.<KeyHash>ask((peer, reply) -> peer.hashKv(local, 7, reply))).isEqualTo(hash);
    assertThat(member.asked()).isEqualTo("hash 7");
  }

  @Test
  void aPromotionIsAskedForInTheNameOfWhoWantsIt() throws Exception {
    member.says(List.of(MEMBER));
    Caller caller = new Caller("secret", null, "client", Runnable::run);
    PeerQuestion<List<ClusterMember>> promotion = (peer, reply) -> peer.promoteMember(caller, -5, reply);
    assertThat(ask(promotion)).containsExactly(MEMBER);
    assertThat(member.asked()).isEqualTo("promote -5 by secret");
  }

  private void assertRefused(EtcdError error, PeerQuestion<?> question) {
    member.refuses(EtcdException.of(error));
    assertThatThrownBy(() -> ask(question))
        .isInstanceOfSatisfying(EtcdException.class, why -> assertThat(why.error()).isEqualTo(error));
  }

  @ParameterizedTest
  @EnumSource(names = {"LEASE_NOT_FOUND", "NOT_LEADER", "TIMEOUT_WAIT_APPLIED_INDEX"})
  void refusalsAboutLeasesArriveAsTheyWereGiven(EtcdError error) {
    assertRefused(error, PeerQuestionsTest.<Long>of((peer, reply) -> peer.renewLease(Caller.LOCAL, 1, reply)));
    assertRefused(
        error,
        PeerQuestionsTest.<LeaseTimes>of((peer, reply) -> peer.leaseTimeToLive(Caller.LOCAL, 1, false, reply)));
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMBER_NOT_FOUND", "MEMBER_NOT_LEARNER", "LEARNER_NOT_READY"})
  void refusalsOfAPromotionArriveAsTheyWereGiven(EtcdError error) {
    assertRefused(
        error, PeerQuestionsTest.<List<ClusterMember>>of((peer, reply) -> peer.promoteMember(Caller.LOCAL, 1, reply)));
  }

  @ParameterizedTest
  @EnumSource(names = {"COMPACTED", "FUTURE_REV"})
  void refusalsOfAHashArriveAsTheyWereGiven(EtcdError error) {
    assertRefused(error, PeerQuestionsTest.<KeyHash>of((peer, reply) -> peer.hashKv(Caller.LOCAL, 1, reply)));
  }

  @Test
  void hashesAreNotComparedWithAnotherClusters() {
    assertThatThrownBy(() -> ask(0xc2, PeerQuestionsTest.<KeyHash>of((p, reply) -> p.hashKv(Caller.LOCAL, 1, reply))))
        .isEqualTo(EtcdException.of(EtcdError.CLUSTER_ID_MISMATCH));
  }

  @Test
  void aRefusalThatEtcdHasNoWordForIsNoAnswerToRelyOn() {
    member.refuses(EtcdException.of(EtcdError.UNHEALTHY));
    assertThatThrownBy(
            () -> ask(PeerQuestionsTest.<List<ClusterMember>>of((p, reply) -> p.promoteMember(Caller.LOCAL, 1, reply))))
        .hasMessage("member promote: unknown error({\"message\":\"Internal Server Error\"})");
  }

  @Test
  void aMemberThatIsGoneIsUnavailable() {
    listener.stop();
    assertThatThrownBy(() -> ask(PeerQuestionsTest.<Long>of((p, reply) -> p.renewLease(Caller.LOCAL, 1, reply))))
        .isInstanceOfSatisfying(EtcdException.class, why -> assertThat(why.code()).isEqualTo(GrpcCode.UNAVAILABLE));
  }

  @Test
  void theNextOfItsUrlsIsTried() throws Exception {
    member.says(12L);
    CompletableFuture<Long> ttl = new CompletableFuture<>();
    GoUrl absent = GoUrl.parse("https://127.0.0.1:" + Ports.reserve());
    PeerApi api = new PeerHttpApi(client, List.of(absent, url), CLUSTER, TIMEOUT_NANOS);
    api.renewLease(Caller.LOCAL, 1, Reply.of(ttl::complete, ttl::completeExceptionally));
    assertThat(ttl.get(30, TimeUnit.SECONDS)).isEqualTo(12);
  }

  @Test
  void aQuestionWithoutEndIsCutShort() throws Exception {
    PeerRequest endless = PeerRequest.post(url, "/leases", "application/protobuf", new byte[1 << 20]);
    PeerAnswer answer = client.ask(endless, TIMEOUT_NANOS, 1_000).get(30, TimeUnit.SECONDS);
    assertThat(answer.status()).isEqualTo(413);
    assertThat(answer.text()).isEqualTo("request body too large");
  }
}
