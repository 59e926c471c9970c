package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.tls.TlsFailure;
import dev.kvorum.server.config.ServerConfig.Security;
import dev.kvorum.server.config.ServerConfig.Tls;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.Listener;
import dev.kvorum.server.tls.TestAuthority.Issued;
import dev.kvorum.server.tls.TlsEntrance.Options;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What BoringSSL does not do by default. Maven runs these tests with it, and with the JDK's TLS.
class TlsLibraryTest {
  private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @TempDir Path directory;

  private final TestAuthority authority = new TestAuthority("authority");
  private final EventLoops loops = new EventLoops(1);
  private final Handshakes handshakes = new Handshakes(1, 10);
  private final CompletableFuture<SSLEngine> accepted = new CompletableFuture<>();
  private final CompletableFuture<Throwable> clientFailure = new CompletableFuture<>();

  @AfterEach
  void end() {
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    handshakes.end();
  }

  private static KeyPair keys(String kind) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(kind.startsWith("secp") ? "EC" : kind);
    if (kind.startsWith("secp")) {
      generator.initialize(new ECGenParameterSpec(kind));
    } else if (kind.startsWith("RSA")) {
      generator.initialize(kind.equals("RSA") ? 1024 : 2048);
    }
    return generator.generateKeyPair();
  }

  private Tls files(String name, Issued issued) {
    Path certificate = directory.resolve(name + ".crt");
    Path key = directory.resolve(name + ".key");
    issued.write(certificate, key);
    String trusted = authority.write(directory.resolve("ca")).toString();
    return new Tls(certificate.toString(), key.toString(), "", "", trusted, "", true, false, List.of(), List.of());
  }

  /// Connects one member to another, and returns the client's connection, which the server may have closed already.
  private Channel connect(Issued server, Issued client, String versionMax, String... suites) throws Exception {
    Tls ofServer = files("server", server);
    Tls ofClient = files("client", client);
    Protocols protocols =
        Protocols.of(new Security(ofServer, ofServer, false, List.of(suites), "", versionMax, 1, List.of(), List.of()));
    TlsContexts contexts = new TlsContexts(protocols);
    ServerTls tls = new ServerTls(TlsFiles.read(ofServer), ClientRules.of(ofServer), contexts, List.of());
    Listener listener = Listener.bind(ANY, loops, Connections.unlimited());
    listener.serve(
        new TlsEntrance(tls, handshakes, new Options("peer", false, false, false)),
        pipeline -> accepted.complete(pipeline.get(SslHandler.class).engine()));
    Bootstrap bootstrap = new Bootstrap().group(loops).channel(NioSocketChannel.class).handler(new Failures());
    Channel connection = bootstrap.connect(listener.address()).sync().channel();
    new ClientTls(TlsFiles.read(ofClient), ClientRules.of(ofClient), contexts, "", handshakes)
        .secure(connection, "etcd1")
        .get(20, TimeUnit.SECONDS);
    return connection;
  }

  private final class Failures extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      clientFailure.complete(cause);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "secp256r1", "secp384r1", "secp521r1", "Ed25519"})
  void bothSidesMayHaveEachKindOfKeyThatGoTakes(String kind) throws Exception {
    Issued both = authority.issue(keys(kind), "member", "etcd1");
    assertIsSecured(connect(both, both, ""), "TLSv1.3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"RSA", "secp521r1", "Ed25519"})
  void theSameHoldsWithTls12(String kind) throws Exception {
    Issued both = authority.issue(keys(kind), "member", "etcd1");
    assertIsSecured(connect(both, both, "TLS1.2"), "TLSv1.2");
  }

  @Test
  void theSuitesOfTls12DoNotRestrictTheKeysOfTls13() throws Exception {
    Issued both = authority.issue("member", "etcd1");
    assertIsSecured(connect(both, both, "", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"), "TLSv1.3");
  }

  private void assertIsSecured(Channel connection, String version) throws Exception {
    SSLEngine client = connection.pipeline().get(SslHandler.class).engine();
    for (SSLEngine engine : List.of(client, accepted.get(20, TimeUnit.SECONDS))) {
      assertThat(engine instanceof OpenSslEngine).as("is native").isEqualTo(ProcessTls.isNative());
      assertThat(engine.getSession().getProtocol()).isEqualTo(version);
      assertThat(engine.getSession().getPeerPrincipal().getName()).isEqualTo("CN=member");
    }
  }

  @Test
  void theJdkServesASuiteThatBoringSslLacks() throws Exception {
    String suite = "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256";
    Issued both = authority.issue("member", "etcd1");
    connect(both, both, "TLS1.2", suite);
    assertThat(accepted.get(20, TimeUnit.SECONDS).getSession().getCipherSuite()).isEqualTo(suite);
  }

  @Test
  void theJdkServesAKeyThatBoringSslLacks() throws Exception {
    Issued both = authority.issue(keys("RSASSA-PSS"), "member", "etcd1");
    connect(both, both, "");
    assertThat(accepted.get(20, TimeUnit.SECONDS)).isNotInstanceOf(OpenSslEngine.class);
  }

  @Test
  void aRefusedClientGetsAnAlert() throws Exception {
    connect(authority.issue("member", "etcd1"), new TestAuthority("other").issue("member"), "");
    String alert = ProcessTls.isNative() ? "unknown certificate authority" : "bad certificate";
    assertThat(TlsFailure.textOf(clientFailure.get(20, TimeUnit.SECONDS))).isEqualTo("remote error: tls: " + alert);
    assertThat(accepted).isNotDone();
  }
}
