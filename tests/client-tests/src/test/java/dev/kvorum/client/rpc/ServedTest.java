package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.AuthEnableRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.embed.Kvorum;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Calls to a whole server in this process.
class ServedTest {
  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String RANGE = "etcdserverpb.KV/Range";
  private static final CallOptions SOON = CallOptions.within(Duration.ofSeconds(20));

  @TempDir Path directory;

  private Kvorum server;
  private URI url;
  private Cluster cluster;

  @BeforeEach
  void start() {
    server = Kvorum.start();
    url = server.listen().getFirst();
    cluster = new Cluster(ClusterSettings.of(List.of(url.toString())));
  }

  @AfterEach
  void stop() {
    cluster.close();
    server.close();
  }

  private static byte[] put(String key, ByteString value) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value).build().toByteArray();
  }

  private static byte[] range(String key) {
    return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build().toByteArray();
  }

  private byte[] ask(Cluster of, String method, byte[] request) throws Exception {
    return of.ask(method, request, SOON).get(30, TimeUnit.SECONDS);
  }

  @Test
  void whatIsPutIsReadAgain() throws Exception {
    ask(cluster, PUT, put("key", ByteString.copyFromUtf8("value")));
    RangeResponse response = RangeResponse.parseFrom(ask(cluster, RANGE, range("key")));
    assertThat(response.getKvs(0).getValue().toStringUtf8()).isEqualTo("value");
  }

  @Test
  void aUnixSocketServesAsWellAsAPort() throws Exception {
    Path path = directory.resolve("etcd.sock");
    ClusterSettings settings = ClusterSettings.of(List.of("unix://" + path));
    try (UnixRelay relay = new UnixRelay(path, new InetSocketAddress(url.getHost(), url.getPort()));
        Cluster local = new Cluster(settings)) {
      ask(local, PUT, put("key", ByteString.copyFrom(new byte[1_000_000])));
      assertThat(RangeResponse.parseFrom(ask(local, RANGE, range("key"))).getCount()).isEqualTo(1);
    }
  }

  @Test
  void valuesLargerThanAnyWindowGoBothWays() throws Exception {
    ByteString large = ByteString.copyFrom(new byte[1_400_000]);
    for (int i = 0; i < 8; i++) {
      ask(cluster, PUT, put("large" + i, large));
    }
    RangeRequest all =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("large"))
            .setRangeEnd(ByteString.copyFromUtf8("largf"))
            .build();
    RangeResponse response = RangeResponse.parseFrom(ask(cluster, RANGE, all.toByteArray()));
    assertThat(response.getKvsList()).hasSize(8).allSatisfy(kv -> assertThat(kv.getValue()).isEqualTo(large));
  }

  @Test
  void manyCallsShareOneConnection() throws Exception {
    List<CompletableFuture<byte[]>> puts = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      puts.add(cluster.ask(PUT, put("key" + i % 10, ByteString.copyFromUtf8("v" + i)), SOON));
    }
    CompletableFuture.allOf(puts.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
    RangeResponse response = RangeResponse.parseFrom(ask(cluster, RANGE, range("key9")));
    assertThat(response.getKvs(0).getVersion()).isEqualTo(200);
  }

  @Test
  void aRefusalKeepsItsCodeAndText() {
    CompletableFuture<byte[]> answer = cluster.ask(PUT, put("", ByteString.EMPTY), SOON);
    assertThatThrownBy(answer::join)
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(
            CallException.class,
            refusal -> {
              assertThat(refusal.code()).isEqualTo(GrpcCode.INVALID_ARGUMENT);
              assertThat(refusal.text()).isEqualTo("etcdserver: key is not provided");
            });
  }

  @Test
  void aWatchGivesEventsUntilItIsClosed() throws Exception {
    try (CallStream watch = cluster.open("etcdserverpb.Watch/Watch", CallOptions.NONE)) {
      WatchCreateRequest create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
      watch.send(WatchRequest.newBuilder().setCreateRequest(create).build().toByteArray());
      assertThat(WatchResponse.parseFrom(watch.next()).getCreated()).isTrue();
      assertThatThrownBy(() -> watch.next(Duration.ofMillis(1))).hasMessage("context deadline exceeded");
      ask(cluster, PUT, put("key", ByteString.copyFromUtf8("value")));
      WatchResponse event = WatchResponse.parseFrom(watch.next());
      assertThat(event.getEvents(0).getKv().getValue().toStringUtf8()).isEqualTo("value");
      watch.close();
      assertThatThrownBy(watch::next).hasMessage("context canceled");
    }
  }

  @Test
  void aStreamThatTheServerEndsWithOkEndsWithNull() throws Exception {
    try (CallStream snapshot = cluster.open("etcdserverpb.Maintenance/Snapshot", SOON)) {
      snapshot.send(new byte[0]);
      snapshot.finish();
      int messages = 0;
      while (snapshot.next() != null) {
        messages++;
      }
      assertThat(messages).isPositive();
    }
  }

  @Test
  void whoHasAPasswordIsLoggedInAndAgainWhenTheTokenIsNoLongerKnown() throws Exception {
    ask(cluster, "etcdserverpb.Auth/UserAdd",
        AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build().toByteArray());
    ask(cluster, "etcdserverpb.Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("root").build().toByteArray());
    ask(cluster, "etcdserverpb.Auth/UserGrantRole",
        AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build().toByteArray());
    Credentials.Password right = new Credentials.Password("root", "secret");
    ClusterSettings settings = ClusterSettings.of(List.of(url.toString()));
    try (Cluster root = new Cluster(settings.withCredentials(right));
        Cluster wrong = new Cluster(settings.withCredentials(new Credentials.Password("root", "wrong")))) {
      ask(root, PUT, put("before", ByteString.EMPTY)); // there are no tokens yet
      ask(cluster, "etcdserverpb.Auth/AuthEnable", AuthEnableRequest.getDefaultInstance().toByteArray());
      ask(root, PUT, put("key", ByteString.EMPTY));
      // what changes rights makes all tokens old
      ask(root, "etcdserverpb.Auth/RoleAdd", AuthRoleAddRequest.newBuilder().setName("r").build().toByteArray());
      ask(root, PUT, put("key", ByteString.EMPTY));
      assertThatThrownBy(() -> ask(wrong, PUT, put("key", ByteString.EMPTY)))
          .hasRootCauseMessage("etcdserver: authentication failed, invalid user ID or password");
    }
  }
}
