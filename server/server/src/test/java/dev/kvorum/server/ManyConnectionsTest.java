package dev.kvorum.server;

import static dev.kvorum.server.RawConnection.PREFACE;
import static dev.kvorum.server.RawConnection.ascii;
import static dev.kvorum.server.RawConnection.call;
import static dev.kvorum.server.RawConnection.join;
import static dev.kvorum.server.RawConnection.message;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.SnapshotRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member that runs for months sees millions of connections: none of them may leave anything behind.
class ManyConnectionsTest {
  private static final int AT_ONCE = 8;
  private static final long LEFT_BYTES_MAX = 1_000_000;
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);
  private static final byte[] GET = ascii("GET /health HTTP/1.1\r\nHost: a\r\n\r\n");
  private static final byte[] RANGE = unary("KV/Range", RangeRequest.newBuilder().setKey(KEY).build());
  private static final byte[] RANGE_STREAM = unary("KV/RangeStream", RangeRequest.newBuilder().setKey(KEY).build());
  private static final byte[] WATCH = stream("Watch/Watch", watch(WatchCreateRequest.newBuilder().setKey(KEY)));
  private static final byte[] KEEP_ALIVE =
      stream("Lease/LeaseKeepAlive", LeaseKeepAliveRequest.newBuilder().setID(7).build());

  @TempDir Path directory;

  /// gRPC tells of each stream that is cut off, with a stack trace.
  private final Logger grpc = Logger.getLogger("io.grpc");

  private EtcdServer server;

  /// One connection, from its first byte to its last.
  @FunctionalInterface
  private interface Conversation {
    void with(RawConnection connection) throws IOException;
  }

  private static byte[] unary(String method, MessageLite request) {
    return join(PREFACE, call(1, "etcdserverpb." + method), message(1, request, true));
  }

  private static byte[] stream(String method, MessageLite request) {
    return join(PREFACE, call(1, "etcdserverpb." + method), message(1, request, false));
  }

  private static WatchRequest watch(WatchCreateRequest.Builder create) {
    return WatchRequest.newBuilder().setCreateRequest(create).build();
  }

  private static Conversation saysAndGoes(byte[] bytes) {
    return connection -> connection.send(bytes);
  }

  private static Conversation saysAndIsKilled(byte[] bytes) {
    return connection -> {
      connection.send(bytes);
      connection.reset();
    };
  }

  private static Conversation hearsAndIsKilled(byte[] bytes) {
    return connection -> {
      connection.send(bytes);
      connection.awaitAnswer(1);
      connection.reset();
    };
  }

  private static final List<Conversation> ORDINARY =
      List.of(
          saysAndGoes(new byte[0]), // like a load balancer's TCP health check
          saysAndIsKilled(ascii("PR")),
          saysAndGoes(ascii("GET /health HTTP/1.1\r\nHost")),
          saysAndIsKilled(GET),
          connection -> {
            connection.send(GET);
            assertThat(connection.read(15)).isEqualTo("HTTP/1.1 200 OK");
          },
          connection -> {
            connection.send(GET);
            connection.endOutput();
            connection.readAll();
          },
          saysAndGoes(PREFACE),
          saysAndIsKilled(RANGE),
          saysAndGoes(WATCH),
          hearsAndIsKilled(WATCH),
          saysAndIsKilled(RANGE_STREAM),
          connection -> {
            connection.send(KEEP_ALIVE);
            connection.awaitAnswer(1);
          });

  /// Each asks for more than it reads: HTTP/2 lets 64 KB through unasked.
  private static final List<Conversation> DEAF =
      List.of(
          hearsAndIsKilled(unary("KV/Range", RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build())),
          hearsAndIsKilled(unary("KV/RangeStream", RangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build())),
          hearsAndIsKilled(unary("Maintenance/Snapshot", SnapshotRequest.getDefaultInstance())),
          hearsAndIsKilled(
              stream(
                  "Watch/Watch",
                  watch(WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setStartRevision(1)))));

  @BeforeEach
  void start() throws Exception {
    grpc.setLevel(Level.OFF);
    server = TestServer.start(directory);
  }

  @AfterEach
  void stop() {
    server.stop();
    grpc.setLevel(null);
  }

  /// Any kind of conversation is one in twelve: if it left 120 bytes, an entry or two in some table, this would tell.
  /// With the small count, it would have to leave 2,400 bytes: the heap cannot be measured more exactly.
  @Test
  void connectionsLeaveNothingBehind() throws Exception {
    hold(ORDINARY, Tier.count(1_000, 5_000), Tier.count(5_000, 100_000));
  }

  /// Neither what watches over them for half a minute, nor the buffers that their answers were being written to.
  @Test
  void clientsThatDoNotReadLeaveNothingBehindEither() throws Exception {
    for (int i = 0; i < 100; i++) {
      put("key" + i, new byte[30_000]);
    }
    long before = bufferBytes(); // of the whole process, other tests' included
    hold(DEAF, 200, Tier.count(300, 1_000));
    assertThat(bufferBytes() - before).as("bytes of buffers").isLessThan(64 << 20);
  }

  private static long bufferBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("direct"))
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }

  private void put(String key, byte[] value) throws Exception {
    TestServer.put(server.member(), Bytes.utf8(key), Bytes.wrap(value));
  }

  /// Holds `count` connections to what the heap had before them, but for [#LEFT_BYTES_MAX].
  ///
  /// @param first so many come before it is looked at: code is compiled then, and pools are filled
  private void hold(List<Conversation> conversations, int first, int count) throws Exception {
    converse(conversations, first);
    long before = usedBytes();
    converse(conversations, count);
    // the server may not have closed the last connections yet
    Await.until(
        () -> count + " connections have left " + (usedBytes() - before) + " bytes of heap",
        Await.LONG,
        () -> usedBytes() - before < LEFT_BYTES_MAX);
  }

  private void converse(List<Conversation> conversations, int count) throws Exception {
    InetSocketAddress address = server.clientAddresses().getFirst();
    List<Future<?>> all = new ArrayList<>();
    try (ExecutorService clients = Executors.newFixedThreadPool(AT_ONCE)) {
      for (int client = 0; client < AT_ONCE; client++) {
        int from = client;
        all.add(
            clients.submit(
                () -> {
                  for (int i = from; i < count; i += AT_ONCE) {
                    try (RawConnection connection = new RawConnection(address)) {
                      conversations.get(i / AT_ONCE % conversations.size()).with(connection);
                    }
                  }
                  return null;
                }));
      }
      for (Future<?> one : all) {
        one.get();
      }
    }
  }

  private static long usedBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
