package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.AuthEnableRequest;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.ClusterGrpc;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.Member;
import dev.kvorum.api.etcdserverpb.MemberAddRequest;
import dev.kvorum.api.etcdserverpb.MemberListRequest;
import dev.kvorum.api.etcdserverpb.MemberPromoteRequest;
import dev.kvorum.api.etcdserverpb.MemberRemoveRequest;
import dev.kvorum.api.etcdserverpb.MemberUpdateRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.access.Access;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.node.auth.TokenOptions;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Ports;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Several servers in this process, which reach each other over sockets.
class SeveralMembersTest {
  private static final long PATIENCE_SECONDS = 30;

  @TempDir Path directory;

  private final Map<String, EtcdServer> servers = new LinkedHashMap<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    servers.values().forEach(EtcdServer::stop);
  }

  private static String freeUrl() {
    return "http://127.0.0.1:" + Ports.reserve();
  }

  private ServerConfig config(String name, String peerUrl, String... more) {
    List<String> words =
        new ArrayList<>(
            List.of("--name=" + name, "--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl));
    words.addAll(List.of(more));
    return TestServer.config(directory.resolve(name), words.toArray(String[]::new));
  }

  private EtcdServer start(ServerConfig config) {
    EtcdServer server = startUnchecked(config);
    servers.put(config.name(), server);
    return server;
  }

  private static EtcdServer startUnchecked(ServerConfig config) {
    try {
      return EtcdServer.start(config, (what, cause) -> {});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitReady() throws Exception {
    for (EtcdServer server : servers.values()) {
      TestServer.serve(server);
    }
  }

  private EtcdServer server(String name) {
    return Objects.requireNonNull(servers.get(name));
  }

  /// Is not stopped in the end.
  private EtcdServer removed(String name) {
    return Objects.requireNonNull(servers.remove(name));
  }

  private ManagedChannel to(EtcdServer server) {
    ManagedChannel channel = TestServer.channel(server);
    channels.add(channel);
    return channel;
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private void put(EtcdServer server, String key) {
    KVGrpc.newBlockingStub(to(server))
        .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
        .put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("value of " + key)).build());
  }

  private void mustHave(EtcdServer server, String key) {
    assertThat(
            KVGrpc.newBlockingStub(to(server))
                .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .range(RangeRequest.newBuilder().setKey(bytes(key)).build())
                .getKvsList())
        .extracting(kv -> kv.getValue().toStringUtf8())
        .containsExactly("value of " + key);
  }

  private ClusterGrpc.ClusterBlockingStub cluster(EtcdServer server) {
    return ClusterGrpc.newBlockingStub(to(server)).withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  private Map<String, String> found(int count, String... more) throws Exception {
    Map<String, String> urls = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      urls.put("m" + i, freeUrl());
    }
    for (Map.Entry<String, String> member : urls.entrySet()) {
      List<String> words = new ArrayList<>(List.of(more));
      words.add("--initial-cluster=" + text(urls));
      start(config(member.getKey(), member.getValue(), words.toArray(String[]::new)));
    }
    TestServer.serveAll(servers.values());
    return urls;
  }

  private static String urlOf(String name, Map<String, String> urls) {
    return Objects.requireNonNull(urls.get(name));
  }

  private static String text(Map<String, String> urls) {
    return urls.entrySet().stream().map(Map.Entry::toString).collect(Collectors.joining(","));
  }

  @Test
  void whatOneOfThreeIsToldAllKnow() throws Exception {
    found(3);
    servers.values().forEach(server -> put(server, "told to " + server.member().memberId()));
    for (EtcdServer asked : servers.values()) {
      servers.values().forEach(told -> mustHave(asked, "told to " + told.member().memberId()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"unix", "unixs"})
  void membersReachEachOtherByFiles(String scheme) throws Exception {
    Map<String, String> urls =
        Map.of("a", scheme + "://" + directory.resolve("a.sock"), "b", scheme + "://" + directory.resolve("b.sock"));
    String tls = "--peer-auto-tls=" + scheme.equals("unixs");
    urls.forEach((name, url) -> start(config(name, url, tls, "--initial-cluster=" + text(urls))));
    TestServer.serveAll(servers.values());
    put(server("a"), "key");
    mustHave(server("b"), "key");
  }

  @Test
  void aLeftOverForceNewClusterKeepsAClusterWithAQuorum() throws Exception {
    Map<String, String> urls = found(3);
    ServerConfig forcing = config("m0", urlOf("m0", urls), "--force-new-cluster");
    stopAll();
    start(forcing);
    awaitReady();
    Map<String, String> grown = new LinkedHashMap<>(Map.of("m0", urlOf("m0", urls)));
    grown.put("added", freeUrl());
    cluster(server("m0")).memberAdd(MemberAddRequest.newBuilder().addPeerURLs(urlOf("added", grown)).build());
    start(
        config("added", urlOf("added", grown), "--initial-cluster-state=existing", "--initial-cluster=" + text(grown)));
    TestServer.serve(server("added"));

    removed("m0").stop();
    start(forcing).whenReady().get(PATIENCE_SECONDS, TimeUnit.SECONDS);

    assertThat(server("m0").member().membership().members()).hasSize(2);
    put(server("added"), "key");

    stopAll();
    start(config("m0", urlOf("m0", urls), "--force-new-cluster", "--heartbeat-interval=10", "--election-timeout=100"));
    awaitReady();
    assertThat(server("m0").member().membership().members()).hasSize(1);
    mustHave(server("m0"), "key");
  }

  @Test
  void aSelfHealingMemberCatchesUpAfterItHasMissedAChangeOfAddresses() throws Exception {
    Map<String, String> urls = new LinkedHashMap<>(Map.of("m0", freeUrl(), "m1", freeUrl(), "m2", freeUrl()));
    Map<String, String> moved = Map.of("m0", freeUrl(), "m1", freeUrl());
    String list = "--initial-cluster=" + text(urls);
    // After an update, the peers dial only the new address. So a member that moves listens on both until it restarts.
    for (String name : List.of("m0", "m1")) {
      String old = urlOf(name, urls);
      start(config(name, old, list, "--listen-peer-urls=" + old + "," + urlOf(name, moved)));
    }
    start(config("m2", urlOf("m2", urls), list));
    TestServer.serveAll(servers.values());
    removed("m2").stop();
    for (String name : List.of("m0", "m1")) {
      urls.put(name, urlOf(name, moved));
      MemberUpdateRequest.Builder update = MemberUpdateRequest.newBuilder().setID(server(name).member().memberId());
      put(server(name), "before the move"); // waits for a leader
      cluster(server(name)).memberUpdate(update.addPeerURLs(urlOf(name, urls)).build());
    }
    servers.values().forEach(server -> put(server, "key"));
    stopAll();

    urls.forEach((name, url) -> start(config(name, url, list, "--self-heal")));

    awaitReady();
    mustHave(server("m2"), "key");
  }

  private void stopAll() {
    List.copyOf(servers.keySet()).forEach(name -> removed(name).stop());
  }

  /// Has a learner join the first member.
  private EtcdServer learner(Map<String, String> urls) throws Exception {
    String name = "m" + urls.size();
    String url = freeUrl();
    long id =
        cluster(server("m0"))
            .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(true).build())
            .getMember()
            .getID();
    urls.put(name, url);
    EtcdServer joined =
        start(config(name, url, "--initial-cluster-state=existing", "--initial-cluster=" + text(urls)));
    joined.whenReady().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertThat(joined.member().memberId()).isEqualTo(id);
    assertThat(joined.member().isLearner()).isTrue();
    joined.serveClients();
    return joined;
  }

  /// Only the leader knows when a learner has caught up, and refuses until then. @return the members afterwards
  private static List<Member> promote(ClusterGrpc.ClusterBlockingStub cluster, MemberPromoteRequest promotion) {
    while (true) { // until the stub's deadline
      try {
        return cluster.memberPromote(promotion).getMembersList();
      } catch (StatusRuntimeException early) {
        assertThat(early).hasMessageContaining(EtcdError.LEARNER_NOT_READY.message());
      }
    }
  }

  @Test
  void aLoneMemberGrowsByALearnerThatBecomesAVoter() throws Exception {
    Map<String, String> urls = found(1);
    EtcdServer first = server("m0");
    put(first, "before");
    EtcdServer second = learner(urls);

    for (Runnable call :
        List.<Runnable>of(
            () -> put(second, "too early"),
            () -> mustHave(second, "before"),
            () -> cluster(second).memberList(MemberListRequest.getDefaultInstance()))) {
      assertThatThrownBy(call::run).hasMessageContaining("etcdserver: rpc not supported for learner");
    }
    RangeRequest old = RangeRequest.newBuilder().setKey(bytes("before")).setSerializable(true).build();
    assertThat(KVGrpc.newBlockingStub(to(second)).range(old).getHeader().getMemberId())
        .isEqualTo(second.member().memberId());

    promote(cluster(first), MemberPromoteRequest.newBuilder().setID(second.member().memberId()).build());
    Await.until("it learns of its promotion from the log", () -> !second.member().isLearner());
    mustHave(second, "before");
    put(second, "after");
    mustHave(first, "after");
    assertThat(cluster(second).memberList(MemberListRequest.getDefaultInstance()).getMembersList())
        .extracting(Member::getName, Member::getIsLearner)
        .containsExactlyInAnyOrder(
            tuple("m0", false), tuple("m1", false));
  }

  @Test
  void aRemovedMemberEndsAndStaysOut() throws Exception {
    // a member that has been reachable for less than five seconds does not count
    Map<String, String> urls = found(3, "--strict-reconfig-check=false");
    EtcdServer last = server("m2");
    cluster(server("m0"))
        .memberRemove(MemberRemoveRequest.newBuilder().setID(last.member().memberId()).build());
    last.whenRemoved().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    last.stop();

    EtcdServer again = start(config("m2", urlOf("m2", urls), "--initial-cluster=" + text(urls)));
    again.whenRemoved().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertThat(again.whenReady()).isNotDone();
    // it may have led, and what is passed on to it is lost
    Await.until("another leads", () -> server("m0").member().isLeader() || server("m1").member().isLeader());
    put(server("m1"), "without it");
    mustHave(server("m0"), "without it");
  }

  /// Self-healing gives each replaced member a new ID, so their series would add up.
  @Test
  void theMetricsOfARemovedMemberDisappear() throws Exception {
    found(3, "--strict-reconfig-check=false");
    long removed = server("m2").member().memberId();
    String label = "\"" + Long.toHexString(removed) + "\"";
    assertThat(metrics(server("m0"))).contains(label);

    cluster(server("m0")).memberRemove(MemberRemoveRequest.newBuilder().setID(removed).build());

    Await.until("m0 has applied the removal", () -> server("m0").member().membership().isRemoved(removed));
    assertThat(metrics(server("m0")))
        .doesNotContain(label)
        .contains("Remote=\"" + Long.toHexString(server("m1").member().memberId()) + "\"");
  }

  private static String metrics(EtcdServer server) throws IOException {
    InetSocketAddress address = (InetSocketAddress) server.clientAddresses().getFirst();
    try (InputStream page = URI.create("http://127.0.0.1:" + address.getPort() + "/metrics").toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private EtcdServer any(Predicate<EtcdServer> wanted) {
    return servers.values().stream().filter(wanted).findFirst().orElseThrow();
  }

  @Test
  void aLeaderThatIsStoppedHandsOver() throws Exception {
    found(3);
    EtcdServer leader = any(server -> server.member().isLeader());
    EtcdServer other = any(server -> server != leader);
    long term = other.member().raftTerm();
    leader.stop();
    Await.until("nothing is passed on to who has gone", () -> other.member().raftTerm() > term);
    put(other, "after");
    assertThat(other.member().raftTerm()).as("an election that was asked for, and no other").isEqualTo(term + 1);
  }

  @Test
  void aMemberMovesToAnotherAddress() throws Exception {
    Map<String, String> urls = found(3);
    EtcdServer moving = removed("m2");
    String url = freeUrl();
    cluster(server("m0"))
        .memberUpdate(MemberUpdateRequest.newBuilder().setID(moving.member().memberId()).addPeerURLs(url).build());
    moving.stop();
    // what the flags say of the cluster is old, and counts no more
    EtcdServer moved = TestServer.serve(start(config("m2", url, "--initial-cluster=" + text(urls))));
    put(moved, "from there");
    mustHave(server("m1"), "from there");
  }

  @Test
  void whoHasAnotherTokenBelongsToAnotherCluster() throws Exception {
    Map<String, String> urls = new LinkedHashMap<>(Map.of("m0", freeUrl(), "m1", freeUrl(), "m2", freeUrl()));
    String all = "--initial-cluster=" + text(urls);
    EtcdServer stranger = startUnchecked(config("m2", urlOf("m2", urls), all, "--initial-cluster-token=other"));
    try {
      start(config("m0", urlOf("m0", urls), all));
      start(config("m1", urlOf("m1", urls), all));
      awaitReady();
      put(server("m0"), "without it");
      mustHave(server("m1"), "without it");
      assertThat(stranger.whenReady()).isNotDone();
      assertThat(stranger.member().hasLeader()).isFalse();
    } finally {
      stranger.stop();
    }
  }

  @Test
  void whoLostItsDirectoryDoesNotFoundItsClusterAgain() throws Exception {
    Map<String, String> urls = found(3);
    EtcdServer last = removed("m2");
    servers.values().forEach(other -> put(other, "k")); // each has applied by then that it has served
    last.stop();
    ServerConfig empty =
        config("m2", urlOf("m2", urls), "--initial-cluster=" + text(urls), "--data-dir=" + directory.resolve("new"));
    assertThatThrownBy(() -> EtcdServer.start(empty, (what, cause) -> {}))
        .hasMessage("member " + Long.toHexString(last.member().memberId()) + " has already been bootstrapped");
  }

  /// A watch on a member that is cut off hears of nothing. Its client is sent to another, if it wants that.
  @Test
  void whoWantsALeaderIsSentAwayOnceItIsLost() throws Exception {
    found(3, "--heartbeat-interval=50", "--election-timeout=800");
    EtcdServer alone = server("m0");
    put(alone, "k");
    CompletableFuture<Status> moves = watch(to(alone), true);
    CompletableFuture<Status> stays = watch(to(alone), false);
    removed("m1").stop();
    removed("m2").stop();

    Status ended = moves.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    assertThat(ended.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(ended.getDescription()).isEqualTo("etcdserver: no leader");
    assertThat(stays).isNotDone();
    RangeRequest old = RangeRequest.newBuilder().setKey(bytes("k")).setSerializable(true).build();
    assertThat(KVGrpc.newBlockingStub(to(alone)).range(old).getCount()).isEqualTo(1);
    assertThatThrownBy(() -> KVGrpc.newBlockingStub(to(alone)).withInterceptors(wantingALeader()).range(old))
        .hasMessage("UNAVAILABLE: etcdserver: no leader");
  }

  private static ClientInterceptor wantingALeader() {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /// Opens a watch, and waits until it is there. @return how it ends
  private static CompletableFuture<Status> watch(ManagedChannel channel, boolean wantsLeader) throws Exception {
    CompletableFuture<Status> ended = new CompletableFuture<>();
    CompletableFuture<WatchResponse> created = new CompletableFuture<>();
    WatchGrpc.WatchStub stub = WatchGrpc.newStub(channel);
    (wantsLeader ? stub.withInterceptors(wantingALeader()) : stub)
        .watch(
            new StreamObserver<>() {
              @Override
              public void onNext(WatchResponse response) {
                created.complete(response);
              }

              @Override
              public void onError(Throwable why) {
                ended.complete(Status.fromThrowable(why));
              }

              @Override
              public void onCompleted() {
                ended.complete(Status.OK);
              }
            })
        .onNext(
            WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("k")))
                .build());
    created.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    return ended;
  }

  @Test
  void foundersMeetInADiscoveryService() throws Exception {
    EtcdServer registry = TestServer.start(directory.resolve("registry"));
    try {
      KVGrpc.newBlockingStub(to(registry))
          .put(PutRequest.newBuilder().setKey(bytes("/_etcd/registry/t/_config/size")).setValue(bytes("2")).build());
      String endpoint = "--discovery-endpoints=http://127.0.0.1:" + registry.clientAddresses().getFirst().getPort();
      ServerConfig one = config("m0", freeUrl(), "--discovery-token=t", endpoint);
      ServerConfig two = config("m1", freeUrl(), "--discovery-token=t", endpoint);
      ServerConfig late = config("m2", freeUrl(), "--discovery-token=t", endpoint);
      // each waits in its start for the other
      CompletableFuture<EtcdServer> first = CompletableFuture.supplyAsync(() -> startUnchecked(one));
      servers.put("m1", startUnchecked(two));
      servers.put("m0", first.get(PATIENCE_SECONDS, TimeUnit.SECONDS));
      awaitReady();
      put(server("m0"), "key");
      mustHave(server("m1"), "key");
      assertThatThrownBy(() -> EtcdServer.start(late, (what, cause) -> {}))
          .hasMessage("failed to join discovery cluster (discovery: cluster is full)");
      KVGrpc.newBlockingStub(to(registry))
          .put(PutRequest.newBuilder().setKey(bytes("/_etcd/registry/u/_config/size")).setValue(bytes("-1")).build());
      ServerConfig misled = config("m3", freeUrl(), "--discovery-token=u", endpoint);
      assertThatThrownBy(() -> EtcdServer.start(misled, (what, cause) -> {}))
          .hasMessage("failed to join discovery cluster (discovery: size key is bad)");
    } finally {
      registry.stop();
    }
  }

  @Test
  void aMemberThatIsAddedTwiceIsRefused() throws Exception {
    Map<String, String> urls = found(1);
    assertThatThrownBy(
            () ->
                cluster(server("m0"))
                    .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(urlOf("m0", urls)).build()))
        .isInstanceOf(StatusRuntimeException.class)
        .hasMessageContaining("etcdserver: Peer URLs already exists");
  }

  /// A login at one member is valid on all members at once, and so is the loss of a permission.
  @Test
  void aTokenIsGoodEverywhereAndSoIsItsEnd() throws Exception {
    found(3, "--bcrypt-cost=4");
    List<EtcdServer> all = List.copyOf(servers.values());
    put(all.getFirst(), "k");
    guard(all.getFirst());
    for (EtcdServer signedInAt : all) {
      String token = signIn(signedInAt, "ann");
      for (EtcdServer asked : all) {
        assertThat(read(asked, token)).isEqualTo("value of k");
      }
    }
    String token = signIn(all.getLast(), "ann");
    var ruler = MetadataUtils.newAttachHeadersInterceptor(token(signIn(all.getFirst(), "root")));
    AuthGrpc.newBlockingStub(to(all.getFirst()))
        .withInterceptors(ruler)
        .userRevokeRole(AuthUserRevokeRoleRequest.newBuilder().setName("ann").setRole("root").build());
    for (EtcdServer asked : all) {
      assertThatThrownBy(() -> read(asked, token)).hasMessageContaining("etcdserver: permission denied");
    }
  }

  /// The leader checks the token itself, whichever member forwards the request.
  @Test
  void aPromotionIsPassedOnWithTheTokenOfWhoAsksForIt() throws Exception {
    EtcdServer learner = learner(found(2, "--bcrypt-cost=4", "--strict-reconfig-check=false"));
    EtcdServer follower = server(server("m0").member().isLeader() ? "m1" : "m0");
    guard(follower);
    MemberPromoteRequest promotion =
        MemberPromoteRequest.newBuilder().setID(learner.member().memberId()).build();
    assertThatThrownBy(() -> cluster(follower).memberPromote(promotion)).hasMessageContaining("user name is empty");
    Metadata token = token(signIn(follower, "ann"));
    var ruler = MetadataUtils.newAttachHeadersInterceptor(token);
    assertThat(promote(cluster(follower).withInterceptors(ruler), promotion))
        .hasSize(3)
        .noneMatch(Member::getIsLearner);
  }

  @Test
  void aCertificateUserPromotesThroughAFollower() throws Exception {
    Map<String, String> urls = found(2, "--bcrypt-cost=4", "--strict-reconfig-check=false", "--max-learners=2");
    long learner = learner(urls).member().memberId();
    EtcdServer follower = server(server("m0").member().isLeader() ? "m1" : "m0");
    MemberAddRequest addition = MemberAddRequest.newBuilder().addPeerURLs(freeUrl()).setIsLearner(true).build();
    long unstarted = cluster(follower).memberAdd(addition).getMember().getID();
    guard(follower);

    assertThat(promoteAs("stranger", follower, learner)).isEqualTo(EtcdError.USER_NOT_FOUND);
    assertThat(promoteAs("ann", follower, 1)).isEqualTo(EtcdError.MEMBER_NOT_FOUND);
    assertThat(promoteAs("ann", follower, unstarted)).isEqualTo(EtcdError.LEARNER_NOT_READY);
    Await.until("the promotion", () -> promoteAs("ann", follower, learner) == null);
    assertThat(follower.member().membership().voters()).hasSize(3);
  }

  /// Returns the error, or null after a promotion.
  private static @Nullable EtcdError promoteAs(String commonName, EtcdServer server, long id) {
    CompletableFuture<@Nullable EtcdException> refusal = new CompletableFuture<>();
    Reply<Encoded> reply = Reply.of(answer -> refusal.complete(null), refusal::complete);
    MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(id).build();
    var member = server.member();
    member.admission().admit(
        Access.ROOT,
        new Caller(null, commonName, "client", Runnable::run),
        known -> member.cluster().memberPromote(request, known, reply),
        (known, why) -> reply.refuse(why));
    EtcdException why = refusal.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS).join();
    return why == null ? null : Objects.requireNonNull(why.error(), why.text());
  }

  @Test
  void aJwtOfALaterAuthRevisionReadsAndWrites() throws Exception {
    String options = "jwt,sign-method=HS256,priv-key=" + Files.writeString(directory.resolve("secret"), "secret");
    found(1, "--bcrypt-cost=4", "--auth-token=" + options);
    EtcdServer server = server("m0");
    put(server, "k");
    guard(server);
    var tokens = Objects.requireNonNull(TokenOptions.read(options, InstantSource.system()));
    Metadata later = token(tokens.sign(new Identity("ann", server.member().authRevision() + 1)));
    var kv = KVGrpc.newBlockingStub(to(server)).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(later));
    RangeRequest range = RangeRequest.newBuilder().setKey(bytes("k")).build();
    TxnRequest txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestRange(range)).build();

    assertThat(kv.range(range).getCount()).isEqualTo(1);
    assertThat(kv.txn(txn).getSucceeded()).isTrue();
    // etcd applies the writes of such a token, and all members must agree
    kv.put(PutRequest.newBuilder().setKey(bytes("k")).setValue(bytes("new")).setPrevKv(true).build());
    assertThat(read(server, signIn(server, "ann"))).isEqualTo("new");
  }

  /// Makes two users who may do everything, and switches authentication on.
  private void guard(EtcdServer server) {
    var auth = AuthGrpc.newBlockingStub(to(server));
    for (String name : List.of("root", "ann")) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(name).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole("root").build());
    }
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
  }

  private String signIn(EtcdServer server, String name) {
    return AuthGrpc.newBlockingStub(to(server))
        .authenticate(AuthenticateRequest.newBuilder().setName(name).setPassword(name).build())
        .getToken();
  }

  private static Metadata token(String token) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
    return headers;
  }

  private String read(EtcdServer server, String token) {
    return KVGrpc.newBlockingStub(to(server))
        .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token(token)))
        .range(RangeRequest.newBuilder().setKey(bytes("k")).build())
        .getKvs(0)
        .getValue()
        .toStringUtf8();
  }
}
