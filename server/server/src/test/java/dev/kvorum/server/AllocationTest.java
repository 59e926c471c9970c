package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.sun.management.ThreadMXBean;
import dev.kvorum.api.etcdserverpb.Compare;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RequestOp;
import dev.kvorum.api.etcdserverpb.TxnRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.testing.Ports;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Bounds the bytes that a member allocates for a request with a value of 256 bytes.
///
/// Requests go one at a time, so none shares a Raft turn, a WAL write or a flush. The bounds are a little above
/// what is measured without escape analysis.
class AllocationTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final ByteString KEY = ByteString.copyFromUtf8("/registry/pods/default/a");
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[256])).build();
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(KEY).build();

  /// An update as Kubernetes makes it, but with a comparison that always holds.
  private static final TxnRequest UPDATE =
      TxnRequest.newBuilder()
          .addCompare(
              Compare.newBuilder()
                  .setKey(KEY)
                  .setTarget(Compare.CompareTarget.MOD)
                  .setResult(Compare.CompareResult.GREATER)
                  .setModRevision(0))
          .addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
          .addFailure(RequestOp.newBuilder().setRequestRange(GET))
          .build();

  private static final WatchRequest WATCH =
      WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY)).build();

  private static final int SAMPLES = 51;
  private static final int SAMPLE_REQUESTS = 2;

  @TempDir Path directory;
  private final List<EtcdServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(EtcdServer::stop);
  }

  @ParameterizedTest
  @CsvSource({"1, 9700, 15200, 4700, 12600", "3, 9400, 12200, 4300, 10300"})
  void aRequestAllocatesLittle(int members, long put, long update, long get, long watchedPut) throws Exception {
    EtcdServer leader = start(members);
    SoftAssertions bytes = new SoftAssertions();
    try (Client client = new Client(leader);
        Client watcher = new Client(leader)) {
      bytesPerMember(() -> client.call("KV/Put", PUT)); // meanwhile, classes are loaded and the peers' streams open
      bytes.assertThat(bytesPerMember(() -> client.call("KV/Put", PUT))).as("put").isLessThan(put);
      bytes.assertThat(bytesPerMember(() -> client.call("KV/Txn", UPDATE))).as("update").isLessThan(update);
      bytes.assertThat(bytesPerMember(() -> client.call("KV/Range", GET))).as("get").isLessThan(get);
      watcher.send("Watch/Watch", WATCH, false);
      assertThat(watcher.awaitMessage()).isTrue();
      bytes
          .assertThat(bytesPerMember(() -> client.call("KV/Put", PUT) && watcher.awaitMessage()))
          .as("put and its watch event")
          .isLessThan(watchedPut);
    }
    bytes.assertAll();
  }

  /// The median of many short samples: warming up and timers add to few of them, even on a slow machine.
  private long bytesPerMember(Callable<Boolean> request) throws Exception {
    long[] samples = new long[SAMPLES];
    for (int sample = 0; sample < SAMPLES; sample++) {
      long before = bytesOfOtherThreads();
      for (int i = 0; i < SAMPLE_REQUESTS; i++) {
        assertThat(request.call()).as("the request has a response").isTrue();
      }
      samples[sample] = bytesOfOtherThreads() - before;
    }
    Arrays.sort(samples);
    return samples[SAMPLES / 2] / SAMPLE_REQUESTS / servers.size();
  }

  private static long bytesOfOtherThreads() {
    return THREADS.getTotalThreadAllocatedBytes() - THREADS.getCurrentThreadAllocatedBytes();
  }

  /// Starts a cluster, and returns its leader. With the usual timers, a busy machine has a heartbeat or a backend
  /// commit in most samples.
  private EtcdServer start(int members) throws Exception {
    List<String> urls = IntStream.range(0, members).mapToObj(i -> "http://127.0.0.1:" + Ports.reserve()).toList();
    String cluster = IntStream.range(0, members).mapToObj(i -> i + "=" + urls.get(i)).collect(Collectors.joining(","));
    for (int i = 0; i < members; i++) {
      String[] flags = {
        "--name=" + i, "--listen-peer-urls=" + urls.get(i), "--initial-advertise-peer-urls=" + urls.get(i),
        "--initial-cluster=" + cluster, "--unsafe-no-fsync", "--heartbeat-interval=1000", "--election-timeout=10000",
        "--backend-batch-interval=1h"
      };
      servers.add(EtcdServer.start(TestServer.config(directory.resolve("m" + i), flags), (what, cause) -> {}));
    }
    TestServer.serveAll(servers);
    return servers.stream().filter(server -> server.member().isLeader()).findAny().orElse(servers.getFirst());
  }

  /// A gRPC client that works on the calling thread only, and compresses its headers as real ones do.
  private static final class Client implements AutoCloseable {
    private final RawConnection connection;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private int stream = -1;

    Client(EtcdServer server) throws IOException {
      connection = new RawConnection(server.clientAddresses().getFirst());
      connection.send(RawConnection.join(RawConnection.PREFACE, largeWindow(0)));
    }

    private static byte[] largeWindow(int id) {
      return RawConnection.frame(Http2FrameTypes.WINDOW_UPDATE, 0, id, ByteBuffer.allocate(4).putInt(1 << 30).array());
    }

    boolean call(String method, MessageLite request) throws Exception {
      send(method, request, true);
      return awaitMessage();
    }

    void send(String method, MessageLite request, boolean isLast) throws Exception {
      stream += 2;
      Http2Headers headers =
          new DefaultHttp2Headers().method("POST").scheme("http").path("/etcdserverpb." + method).authority("a");
      ByteBuf block = Unpooled.buffer();
      encoder.encodeHeaders(stream, headers.add("content-type", "application/grpc").add("te", "trailers"), block);
      connection.send(
          RawConnection.join(
              RawConnection.frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, ByteBufUtil.getBytes(block)),
              RawConnection.message(stream, request, isLast),
              isLast ? new byte[0] : largeWindow(stream)));
    }

    /// False if the last call has ended without one.
    boolean awaitMessage() throws IOException {
      return !connection.awaitAnswer(stream);
    }

    @Override
    public void close() throws IOException {
      encoder.close();
      connection.close();
    }
  }
}
