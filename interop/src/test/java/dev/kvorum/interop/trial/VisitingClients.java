package dev.kvorum.interop.trial;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Put;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.rig.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Clients that come and go, and an open tab of the console. Half of them use the steady member. That member also gets
/// many cheap requests and connections, so that a small leak adds up on a slow machine, too.
final class VisitingClients {
  private static final int READS_PER_BURST = 200;
  private static final List<String> CONSOLE_CALLS =
      List.of("report", "timeline", "top", "usage", "leases", "locks", "watchers", "backups", "access");

  private VisitingClients() {}

  static void start(EnduranceCluster members, ClientThreads threads, SplittableRandom random) {
    SplittableRandom visits = random.split();
    SplittableRandom pages = random.split();
    threads.repeat("short connections", Duration.ofMillis(500), () -> visit(members, visits));
    threads.repeat("pages of the console", Duration.ofSeconds(1), () -> browse(members, pages));
    threads.repeat("probes", Duration.ofMillis(200), () -> probe(members.steady()));
    threads.repeat("bursts of reads", Duration.ofSeconds(1), () -> read(members.steady()));
  }

  private static Node draw(EnduranceCluster members, SplittableRandom random) {
    Node drawn = members.nodes().get(random.nextInt(members.nodes().size()));
    return random.nextBoolean() || !drawn.isUp() ? members.steady() : drawn;
  }

  /// Leaves its token, its lease and its watch behind. Each visit has another key and another prefix.
  private static void visit(EnduranceCluster members, SplittableRandom random) throws InterruptedException {
    String key = RecipeClients.PREFIX + "visitors/" + random.nextLong(Long.MAX_VALUE) + "/here";
    try (Etcd etcd = members.connect(RecipeClients.USER, List.of(draw(members, random)))) {
      long lease = etcd.leases().grant(Duration.ofSeconds(5)).id();
      long revision = etcd.keys().run(Put.of(key, "").lease(lease)).revision();
      var _ = etcd.watch(WatchRequest.of(key).fromRevision(revision)).next(Duration.ofSeconds(2));
    }
  }

  private static void browse(EnduranceCluster members, SplittableRandom random) {
    Node node = draw(members, random);
    String call = CONSOLE_CALLS.get(random.nextInt(CONSOLE_CALLS.size()));
    var _ = members.send(HttpRequest.newBuilder(URI.create(node.clientUrl() + "/ui/")));
    var _ =
        members.send(
            HttpRequest.newBuilder(URI.create(node.clientUrl() + "/v3/inspect/" + call))
                .header("Authorization", node.token())
                .POST(HttpRequest.BodyPublishers.ofString("{}")));
  }

  private static void probe(Node node) {
    try (Socket socket = new Socket(node.host().address(), EnduranceCluster.METRICS_PORT)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write("GET /livez HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      var _ = socket.getInputStream().readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void read(Node node) throws InterruptedException {
    var stub = KVGrpc.newFutureStub(node.channel()).withDeadlineAfter(10, TimeUnit.SECONDS);
    RangeRequest get =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("absent")).setSerializable(true).build();
    CountDownLatch ended = new CountDownLatch(READS_PER_BURST);
    for (int i = 0; i < READS_PER_BURST; i++) {
      stub.range(get).addListener(ended::countDown, Runnable::run);
    }
    ended.await();
  }
}
