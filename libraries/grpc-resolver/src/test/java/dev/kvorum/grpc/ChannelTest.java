package dev.kvorum.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdClock;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Real channels and servers of grpc-java.
@EtcdTest
@Timeout(60)
class ChannelTest {
  private static final String SERVICE = "services/orders";
  private static final String TARGET = "etcd:///" + SERVICE;

  private final NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
  private final List<ManagedChannel> channels = new ArrayList<>();
  private EtcdNameResolverProvider provider;

  @BeforeEach
  void register(Etcd etcd) {
    provider = new EtcdNameResolverProvider(etcd);
    registry.register(provider);
  }

  @AfterEach
  void deregister() {
    channels.forEach(ManagedChannel::shutdownNow);
    registry.deregister(provider);
  }

  private static ManagedChannelBuilder<?> plaintext(String target) {
    return Grpc.newChannelBuilder(target, InsecureChannelCredentials.create());
  }

  private ManagedChannel build(ManagedChannelBuilder<?> builder) {
    channels.add(builder.build());
    return channels.getLast();
  }

  /// Repeats a request until its answer contains `expected`, or until the test's timeout.
  private static void repeatUntil(String expected, Callable<String> request) throws Exception {
    for (String answer = request.call(); !answer.contains(expected); answer = request.call()) {
      assertThat(Thread.interrupted()).as("timeout; expected %s in %s", expected, answer).isFalse();
    }
  }

  @Test
  void roundRobinFollowsTheInstances(Etcd etcd) throws Exception {
    ManagedChannel channel = build(plaintext(TARGET).defaultLoadBalancingPolicy("round_robin"));
    try (NamedServer _ = NamedServer.start(etcd, SERVICE, "A")) {
      assertThat(NamedServer.call(channel)).isEqualTo("A");
      try (NamedServer second = NamedServer.start(etcd, SERVICE, "B")) {
        repeatUntil("ABA", () -> NamedServer.call(channel) + NamedServer.call(channel) + NamedServer.call(channel));

        second.registration().close();
        repeatUntil("AAA", () -> NamedServer.call(channel) + NamedServer.call(channel) + NamedServer.call(channel));
      }
    }
  }

  @Test
  void callsFailWhileThereIsNoInstance(Etcd etcd) throws Exception {
    ManagedChannel channel = build(plaintext(TARGET));
    assertThat(NamedServer.call(channel)).contains("UNAVAILABLE", "the service services/orders has no instances");

    try (NamedServer server = NamedServer.start(etcd, SERVICE, "first")) {
      repeatUntil("first", () -> NamedServer.call(channel));
      server.registration().close();
      repeatUntil("has no instances", () -> NamedServer.call(channel));
    }
  }

  @Test
  void roundRobinKeepsItsConnectionToTheLastInstance(Etcd etcd, EtcdClock clock) throws Exception {
    ManagedChannel channel = build(plaintext(TARGET).defaultLoadBalancingPolicy("round_robin"));
    try (NamedServer server = NamedServer.start(etcd, SERVICE, "last")) {
      assertThat(NamedServer.call(channel)).isEqualTo("last");

      server.registration().close();
      clock.advance(Duration.ofSeconds(1));
      assertThat(NamedServer.call(channel)).isEqualTo("last");
    }
  }

  @Test
  void idleModeAndShutdownEndTheWatch(Etcd etcd, EtcdMember member) throws Exception {
    ManagedChannel channel = build(plaintext(TARGET));
    for (int i = 0; i < 10; i++) {
      channel.getState(true);
      channel.enterIdle(); // usually during the first read
    }
    for (Runnable end : List.<Runnable>of(channel::enterIdle, channel::shutdown)) {
      assertThat(NamedServer.call(channel)).contains("has no instances");
      repeatUntil("mvcc_watcher_total 1\n", () -> metrics(member));
      end.run();
      repeatUntil("mvcc_watcher_total 0\n", () -> metrics(member));
    }
    assertThat(etcd.isClosed()).isFalse();
  }

  private static String metrics(EtcdMember member) throws IOException {
    try (InputStream body = member.endpoint().resolve("/metrics").toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void aTargetWithoutASchemeStillUsesDns() {
    assertThat(registry.asFactory().getDefaultScheme()).isEqualTo("dns");
  }

  @Test
  void anotherClientHasAnotherScheme(Etcd etcd) throws Exception {
    assertThatIllegalArgumentException().isThrownBy(() -> new EtcdNameResolverProvider(etcd, "etcd://"));
    Etcd west = etcd.namespace("west/");
    EtcdNameResolverProvider second = new EtcdNameResolverProvider(west, "etcd-west");
    registry.register(second);
    try (NamedServer _ = NamedServer.start(west, "/orders", "west")) {
      assertThat(NamedServer.call(build(plaintext("etcd-west:////orders")))).isEqualTo("west");
      assertThat(NamedServer.call(build(plaintext("etcd:////orders")))).contains("has no instances");
    } finally {
      registry.deregister(second);
    }
  }

  @Test
  void tlsVerifiesTheAuthorityAndNotTheRegisteredHost(Etcd etcd, @TempDir Path directory) throws Exception {
    KeyStore store = selfSigned(directory.resolve("store"), "dns:orders.test,dns:localhost");
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, "password".toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    ServerCredentials server = TlsServerCredentials.newBuilder().keyManager(keys.getKeyManagers()).build();
    ChannelCredentials tls = TlsChannelCredentials.newBuilder().trustManager(trust.getTrustManagers()).build();

    try (NamedServer _ = NamedServer.start(etcd, "orders.test", "A", server);
        NamedServer _ = NamedServer.start(etcd, SERVICE, "B", server)) {
      assertThat(NamedServer.call(build(Grpc.newChannelBuilder("etcd:///orders.test", tls)))).isEqualTo("A");
      assertThat(NamedServer.call(build(Grpc.newChannelBuilder(TARGET, tls)))).contains("SSLHandshakeException");
      assertThat(NamedServer.call(build(Grpc.newChannelBuilder(TARGET, tls).overrideAuthority("orders.test"))))
          .isEqualTo("B");
    }
  }

  private static KeyStore selfSigned(Path file, String names) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    ProcessBuilder command =
        new ProcessBuilder(
            keytool, "-genkeypair", "-keyalg", "EC", "-dname", "CN=test", "-ext", "san=" + names,
            "-storepass", "password", "-keystore", file.toString());
    assertThat(command.start().waitFor()).isZero();
    return KeyStore.getInstance(file.toFile(), "password".toCharArray());
  }
}
