package dev.kvorum.client.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// The base of tests that connect a client to a [ScriptedServer].
abstract class ScriptedTest {
  static final String PUT = "etcdserverpb.KV/Put";
  static final String RANGE = "etcdserverpb.KV/Range";
  static final String WATCH = "etcdserverpb.Watch/Watch";
  static final String RENEWAL = "etcdserverpb.Lease/LeaseKeepAlive";
  static final byte[] REQUEST = "request".getBytes(UTF_8);

  ScriptedServer server;
  private final List<Cluster> clusters = new ArrayList<>();

  @BeforeEach
  void startServer() throws IOException {
    server = new ScriptedServer();
  }

  @AfterEach
  void stop() throws IOException {
    clusters.forEach(Cluster::close);
    server.close();
  }

  Cluster connect() {
    return connect(server.settings());
  }

  Cluster connect(ClusterSettings settings) {
    Cluster cluster = new Cluster(settings);
    clusters.add(cluster);
    return cluster;
  }

  static CompletableFuture<byte[]> ask(Cluster cluster, String method) {
    return cluster.ask(method, REQUEST, CallOptions.within(Duration.ofSeconds(30)));
  }

  static String responseOf(CompletableFuture<byte[]> call) throws Exception {
    return new String(call.get(30, TimeUnit.SECONDS), UTF_8);
  }

  static CallException failureOf(CompletableFuture<byte[]> call) {
    ExecutionException failure = catchThrowableOfType(ExecutionException.class, () -> call.get(30, TimeUnit.SECONDS));
    return (CallException) Objects.requireNonNull(failure.getCause());
  }

  static byte[] number(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
  }

  static byte[] setting(int name, int value) {
    return ByteBuffer.allocate(6).putShort((short) name).putInt(value).array();
  }
}
