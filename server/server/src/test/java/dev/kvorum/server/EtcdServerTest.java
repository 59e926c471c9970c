package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Tier;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Whole servers in this process, on real sockets and a real disk.
class EtcdServerTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir Path directory;

  private ServerConfig config(String... more) {
    return TestServer.config(directory, more);
  }

  @Test
  void whatWasPutIsThereAfterARestart() throws Exception {
    EtcdServer first = TestServer.start(config());
    withKv(first, kv -> kv.put(PutRequest.newBuilder().setKey(KEY).setValue(KEY).build()));
    first.stop();
    EtcdServer second = TestServer.start(config());
    try {
      withKv(
          second,
          kv -> assertThat(kv.range(RangeRequest.newBuilder().setKey(KEY).build()).getKvs(0).getValue()).isEqualTo(KEY));
    } finally {
      second.stop();
    }
  }

  /// Whoever sleeps while he serves is woken by an interrupt, and stops the server then.
  @Test
  @Timeout(30)
  void anInterruptedThreadStopsAllOfIt() throws Exception {
    EtcdServer first = TestServer.start(config());
    Thread.currentThread().interrupt();
    first.stop();
    assertThat(Thread.interrupted()).as("still interrupted").isTrue();
    TestServer.start(config()).stop(); // else it waits for the directory
  }

  /// Nobody is left to whom leadership could go, and nothing is wrong with that.
  @Test
  void aStopOfWhatHasStoppedSaysNothingOfTrouble() throws Exception {
    EtcdServer server = TestServer.start(config());
    server.stop();
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger("dev.kvorum");
    logger.addAppender(lines);
    server.stop();
    logger.detachAppender(lines);
    assertThat(lines.list).noneMatch(line -> line.getLevel().isGreaterOrEqual(Level.WARN));
  }

  /// Its connection has been ended by then.
  @Test
  void aStopIsCleanThoughACallWaitsStill() throws Exception {
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    Logger logger = (Logger) LoggerFactory.getLogger("dev.kvorum");
    EtcdServer server = TestServer.start(config("--warning-unary-request-duration=1h", "--warning-apply-duration=1h"));
    CountDownLatch holding = new CountDownLatch(1);
    CountDownLatch refused = new CountDownLatch(1);
    Request.Put some = Request.Put.of(Bytes.utf8("k"), Bytes.EMPTY);
    holdApplyLoop(server, holding, refused);
    assertThat(holding.await(30, TimeUnit.SECONDS)).isTrue();
    server.member().kv().put(some, Caller.LOCAL, Reply.of(_ -> {}, _ -> refused.countDown()));
    long before = server.member().memory().usedBytes();
    ManagedChannel channel = TestServer.channel(server);
    try {
      var put = channel.newCall(KVGrpc.getPutMethod(), CallOptions.DEFAULT);
      ClientCalls.futureUnaryCall(put, PutRequest.newBuilder().setKey(KEY).build());
      Await.until("the put arrives", () -> server.member().memory().usedBytes() != before);
    } finally {
      logger.addAppender(lines);
      server.stop();
      channel.shutdownNow();
      logger.detachAppender(lines);
    }
    // a stop also warns when the raft loop does not get to run for four election timeouts
    assertThat(lines.list)
        .filteredOn(line -> Tier.current() == Tier.LONG || !line.getMessage().startsWith("leadership transfer failed"))
        .filteredOn(line -> !line.getMessage().equals("the member cannot serve clients")) // its apply loop is held
        .noneMatch(line -> line.getLevel().isGreaterOrEqual(Level.WARN));
  }

  /// As behind a slow disk. Who gave up would leave the directory locked for as long as the process lives.
  @Test
  @Timeout(60)
  void aStopWaitsForWorkThatTakesSeconds() throws Exception {
    EtcdServer first = TestServer.start(config());
    CountDownLatch holding = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    holdApplyLoop(first, holding, released);
    holding.await();
    Thread stopping = Thread.ofPlatform().start(first::stop);
    assertThat(stopping.join(Duration.ofSeconds(2))).as("has given up").isFalse();
    released.countDown();
    stopping.join();
    TestServer.start(config()).stop();
  }

  /// Nothing more is applied until the release. The request is about a range of keys, because such a request is applied
  /// on the apply loop's own thread. A put could hold the thread of another loop, which has borrowed the apply loop.
  private static void holdApplyLoop(EtcdServer server, CountDownLatch holding, CountDownLatch released) {
    Request.DeleteRange range = Request.DeleteRange.of(Bytes.utf8("x"), Bytes.utf8("y"));
    server.member().kv().deleteRange(range, Caller.LOCAL, Reply.of(_ -> holdUp(holding, released), _ -> {}));
  }

  private static void holdUp(CountDownLatch holding, CountDownLatch released) {
    holding.countDown();
    try {
      assertThat(released.await(20, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void theClientPortSpeaksHttpToo() throws Exception {
    EtcdServer server = TestServer.start(config());
    try {
      InetSocketAddress address = server.clientAddresses().getFirst();
      assertThat(get(address, "/health")).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
      assertThat(get(address, "/metrics"))
          .contains(
              "etcd_server_has_leader 1\n", "etcd_server_version{server_version=\"3.7.5\"} 1\n",
              "etcd_server_feature_enabled{name=\"FastLeaseKeepAlive\",stage=\"BETA\"} 1\n");
    } finally {
      server.stop();
    }
  }

  @Test
  void anUnknownMethodIsRejectedAndGetsNoMetrics() throws Exception {
    EtcdServer server = TestServer.start(config());
    try {
      MethodDescriptor<PutRequest, ?> unknown = KVGrpc.getPutMethod().toBuilder().setFullMethodName("no/such").build();
      PutRequest request = PutRequest.getDefaultInstance();
      withKv(
          server,
          kv ->
              assertThatThrownBy(
                      () -> ClientCalls.blockingUnaryCall(kv.getChannel(), unknown, CallOptions.DEFAULT, request))
                  .hasMessage("UNIMPLEMENTED: unknown service no"));
      assertThat(get(server.clientAddresses().getFirst(), "/metrics")).doesNotContain("no/such", "grpc_service=\"no\"");
    } finally {
      server.stop();
    }
  }

  @Test
  void aTakenPortIsNamedAndNothingIsWritten() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + taken.getLocalPort();
      ServerConfig config = config("--listen-client-urls=" + url);
      assertThatThrownBy(() -> EtcdServer.start(config, (what, cause) -> {}))
          .isInstanceOf(IOException.class)
          .hasMessage("listen tcp 127.0.0.1:" + taken.getLocalPort() + ": bind: address already in use");
    }
    assertThat(directory.resolve("data")).doesNotExist();
  }

  @Test
  void anUnusableDirectoryIsNamed() throws Exception {
    Path file = Files.writeString(directory.resolve("file"), "");
    assertThatThrownBy(() -> EtcdServer.start(config("--data-dir=" + file), (what, cause) -> {}))
        .hasMessage("readdirent " + file + ": not a directory");
    assertThatThrownBy(() -> EtcdServer.start(config("--data-dir=" + file + "/x"), (what, cause) -> {}))
        .hasMessageStartingWith("cannot access data directory: mkdir " + file + "/x: ");
    Path data = Files.createDirectories(directory.resolve("there/.touch")).getParent();
    assertThatThrownBy(() -> EtcdServer.start(config("--data-dir=" + data), (what, cause) -> {}))
        .hasMessage("cannot access data directory: open " + data + "/.touch: is a directory");
  }

  private static void withKv(EtcdServer server, Consumer<KVGrpc.KVBlockingStub> use) throws InterruptedException {
    TestServer.withChannel(server, channel -> use.accept(KVGrpc.newBlockingStub(channel)));
  }

  private static String get(InetSocketAddress address, String path) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      URI uri = URI.create("http://127.0.0.1:" + address.getPort() + path);
      return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
