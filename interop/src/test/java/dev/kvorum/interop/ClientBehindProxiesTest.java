package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Changes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Put;
import dev.kvorum.client.PutResult;
import dev.kvorum.client.Settings;
import dev.kvorum.client.Watch;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The Java client's HTTP/2 against the implementations of nginx, HAProxy and nghttp2.
@CiTier
class ClientBehindProxiesTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int PUTS = Tier.count(10, 500) * ReverseProxy.CALLS_PER_CONNECTION;

  @TempDir static Path serverDirectory;
  private static Node server;

  @TempDir Path directory;

  @BeforeAll
  static void start() throws IOException, InterruptedException {
    server = Node.alone(Program.underTest(), serverDirectory).serve();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  private ReverseProxy proxy(ReverseProxy.Kind kind) throws IOException, InterruptedException {
    return new ReverseProxy(kind, directory, URI.create(server.clientUrl()).getPort());
  }

  private static Etcd connect(ReverseProxy proxy) {
    return Etcd.connect(Settings.of(proxy.address()).within(TIMEOUT));
  }

  @ParameterizedTest
  @EnumSource
  void eachPutIsAppliedOnceAndWatchedWhileConnectionsAreRenewed(ReverseProxy.Kind kind) throws Exception {
    String key = kind + "/counter";
    try (ReverseProxy proxy = proxy(kind);
        Etcd etcd = connect(proxy);
        Watch watch = etcd.watch(KeyRange.of(key))) {
      long lease = etcd.leases().grant(Duration.ofMinutes(10)).id();
      List<CompletableFuture<PutResult>> puts = new ArrayList<>();
      for (int i = 0; i < PUTS; i++) {
        puts.add(etcd.keys().submit(Put.of(key, "value " + i)));
      }
      for (int i = 0; i < 2 * ReverseProxy.CALLS_PER_CONNECTION; i++) {
        assertThat(etcd.leases().renew(lease)).hasMinutes(10);
      }
      puts.forEach(CompletableFuture::join);

      assertThat(etcd.keys().get(key).orElseThrow().version()).isEqualTo(PUTS);
      for (int version = 1; version <= PUTS; version++) {
        Changes changes = Objects.requireNonNull(watch.next(TIMEOUT));
        assertThat(changes.events().getFirst().keyValue().version()).isEqualTo(version);
      }
    }
  }

  /// The response is larger than the client's window, and each request is larger than the proxy's window.
  @ParameterizedTest
  @EnumSource
  void largeMessagesPassInBothDirections(ReverseProxy.Kind kind) throws Exception {
    String prefix = kind + "/large/";
    byte[] bytes = new byte[1_400_000];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (i % 251);
    }
    Bytes value = Bytes.of(bytes);
    try (ReverseProxy proxy = proxy(kind);
        Etcd etcd = connect(proxy);
        Watch watch = etcd.watch(KeyRange.prefix(prefix))) {
      List<CompletableFuture<PutResult>> puts = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        puts.add(etcd.keys().submit(Put.of(Bytes.of(prefix + i), value)));
      }
      for (CompletableFuture<PutResult> put : puts) {
        put.join();
        Changes changes = Objects.requireNonNull(watch.next(TIMEOUT));
        assertThat(changes.events().getFirst().keyValue().value().equals(value)).isTrue();
      }
      assertThat(etcd.keys().get(KeyRange.prefix(prefix)).keyValues().stream().map(pair -> pair.value().equals(value)))
          .containsExactly(true, true, true, true);
    }
  }
}
