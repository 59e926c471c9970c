package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Failpoints;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import dev.kvorum.testing.Await;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client's pace holds nothing that another client waits for, and the slow client loses nothing.
class SlowReadersTest {
  private static final int KEYS = 8;
  private static final int VALUE_BYTES = 900_000;
  private static final RangeRequest LIST =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setRangeEnd(ByteString.copyFromUtf8("l")).build();
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k0")).build();

  @TempDir Path directory;
  private EtcdServer server;
  private MemoryBudget memory;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();

  @BeforeEach
  void start() throws Exception {
    start("small", 24 << 20);
  }

  private void start(String name, long budgetBytes) throws Exception {
    memory = new MemoryBudget(budgetBytes);
    SharedResources shared = SharedResources.create(memory, Failpoints.NONE);
    server = TestServer.start(TestServer.config(directory.resolve(name)), shared, TimeUnit.MINUTES.toNanos(1));
    for (int i = 0; i < KEYS; i++) {
      TestServer.put(server.member(), Bytes.utf8("k" + i), Bytes.wrap(value(i)));
    }
  }

  @AfterEach
  void stop() throws Exception {
    for (ManagedChannel channel : channels) {
      channel.shutdownNow().awaitTermination(30, TimeUnit.SECONDS);
    }
    for (Socket socket : sockets) {
      socket.close();
    }
    Await.until("nothing counts as a connection", () -> memory.connectionBytes() == 0);
    TestServer.stopWhenIdle(server);
  }

  private static byte[] value(int number) {
    byte[] bytes = new byte[VALUE_BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return bytes;
  }

  private static void assertHasValues(RangeResponse response, int count) {
    assertThat(response.getKvsCount()).isEqualTo(count);
    for (int i = 0; i < count; i++) {
      assertThat(response.getKvs(i).getValue().equals(ByteString.copyFrom(value(i)))).as("value " + i).isTrue();
    }
  }

  private ManagedChannel channel() {
    channels.add(
        NettyChannelBuilder.forAddress(server.clientAddresses().getFirst())
            .usePlaintext()
            .flowControlWindow(64 * 1024)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build());
    return channels.getLast();
  }

  private RangeResponse readAtOnce(RangeRequest request) {
    return KVGrpc.newBlockingStub(channel()).withDeadlineAfter(20, TimeUnit.SECONDS).range(request);
  }

  private List<UnreadRange> beginUnread(int count, RangeRequest request) throws Exception {
    return beginUnread(count, request, this::channel);
  }

  /// Returns when all responses have begun.
  private static List<UnreadRange> beginUnread(int count, RangeRequest request, Supplier<ManagedChannel> channels)
      throws Exception {
    List<UnreadRange> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(new UnreadRange(channels.get(), request));
    }
    for (UnreadRange each : all) {
      each.awaitBegin();
    }
    return all;
  }

  @Test
  void withRoomInTheBudgetNoProtectionActs() throws Exception {
    stop();
    start("large", 256 << 20);
    List<UnreadRange> slow = beginUnread(20, LIST);

    assertHasValues(readAtOnce(LIST), KEYS);
    assertHasValues(slow.getLast().read(), KEYS);
    assertThat(Protection.values()).allMatch(each -> memory.actions(each) == 0);
  }

  @Test
  void unreadListsAndValuesOfSeveralBudgetsDelayNoFastList() throws Exception {
    List<UnreadRange> lists = beginUnread(20, LIST);
    List<UnreadRange> gets = beginUnread(40, GET);

    assertHasValues(readAtOnce(LIST), KEYS);
    for (UnreadRange each : lists) {
      assertHasValues(each.read(), KEYS);
    }
    for (UnreadRange each : gets) {
      assertHasValues(each.read(), 1);
    }
    assertThat(memory.actions(Protection.SPILL)).isPositive();
    assertThat(memory.closedConnections()).isZero();
  }

  /// Sorting each list takes a third of the budget.
  @Test
  void unreadSortedListsDelayNoOtherList() throws Exception {
    int keys = 32_000;
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel());
    for (int first = 0; first < keys; first += 128) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = first; i < first + 128; i++) {
        ByteString key = ByteString.copyFromUtf8("s" + i);
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[200]));
      }
      kv.txn(txn.build());
    }
    RangeRequest sorted =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("s"))
            .setRangeEnd(ByteString.copyFromUtf8("t"))
            .setSortTarget(RangeRequest.SortTarget.MOD)
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .build();
    List<UnreadRange> slow = beginUnread(6, sorted);

    assertHasValues(readAtOnce(GET), 1);
    RangeResponse fast = readAtOnce(sorted);
    assertThat(fast.getKvsCount()).isEqualTo(keys);
    assertThat(slow.getFirst().read().equals(fast)).isTrue();
    assertThat(memory.closedConnections()).isZero();
  }

  /// Behind a proxy, they belong to different clients.
  @Test
  void unreadValuesDelayNoOtherStreamOfTheirConnection() throws Exception {
    ManagedChannel shared = channel();
    beginUnread(40, GET, () -> shared);

    assertHasValues(KVGrpc.newBlockingStub(shared).withDeadlineAfter(20, TimeUnit.SECONDS).range(LIST), KEYS);
  }

  @Test
  void unreadJsonListsOfSeveralBudgetsDelayNoFastList() throws Exception {
    for (int i = 0; i < 16; i++) {
      post("/v3/kv/range", "{\"key\":\"aw==\",\"range_end\":\"bA==\"}");
    }
    Await.until("output is spilled", () -> memory.actions(Protection.SPILL) > 0);

    assertHasValues(readAtOnce(LIST), KEYS);
    for (Socket each : sockets) {
      String response = response(each);
      assertThat(response.endsWith("\"count\":\"8\"}")).isTrue();
      for (int i = 0; i < KEYS; i++) {
        assertThat(response.contains(Base64.getEncoder().encodeToString(value(i)))).as("value " + i).isTrue();
      }
    }
    assertThat(memory.closedConnections()).isZero();
  }

  @Test
  void unreadJsonWatchesOfSeveralBudgetsDelayNoOtherAndGetTheirEvents() throws Exception {
    String create = "{\"create_request\":{\"key\":\"aw==\",\"range_end\":\"bA==\",\"start_revision\":2}}";
    for (int i = 0; i < 30; i++) {
      post("/v3/watch", create);
    }
    Await.until("output is spilled", () -> memory.actions(Protection.SPILL) > 0);
    post("/v3/watch", create);

    for (Socket each : sockets.reversed()) {
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(each.getInputStream(), StandardCharsets.US_ASCII));
      String line = "";
      for (int i = 0; i < KEYS; i++) {
        String value = Base64.getEncoder().encodeToString(value(i));
        while (!line.contains(value)) {
          line = lines.readLine();
        }
      }
    }
    assertThat(memory.closedConnections()).isZero();
  }

  @Test
  void aJsonPutUnderPressureIsStoredWhole() throws Exception {
    memory.force(memory.limitBytes());
    String encoded = Base64.getEncoder().encodeToString(value(9));
    Socket put = post("/v3/kv/put", "{\"value\":\"" + encoded + "\",\"key\":\"azA=\"}");
    assertThat(response(put)).startsWith("HTTP/1.0 200");
    memory.give(memory.limitBytes());

    assertThat(readAtOnce(GET).getKvs(0).getValue().equals(ByteString.copyFrom(value(9)))).isTrue();
    assertThat(memory.actions(Protection.SPILL)).isOne();
  }

  /// With HTTP/1.0, the response is not cut into chunks.
  private Socket post(String path, String body) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setReceiveBufferSize(16 * 1024);
    socket.setSoTimeout(20_000);
    socket.connect(server.clientAddresses().getFirst());
    String request = "POST " + path + " HTTP/1.0\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private static String response(Socket socket) throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
  }
}
