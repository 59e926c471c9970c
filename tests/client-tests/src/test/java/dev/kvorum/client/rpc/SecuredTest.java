package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.Verifier;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Settings;
import dev.kvorum.embed.Kvorum;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers that want TLS and a certificate, and clients with and without what it takes.
class SecuredTest {
  private static final byte[] RANGE =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build().toByteArray();

  @TempDir Path directory;

  private Kvorum server;
  private URI url;

  @BeforeEach
  void start() throws Exception {
    server =
        Kvorum.builder()
            .listenClientUrls("https://127.0.0.1:0")
            .advertiseClientUrls("https://127.0.0.1:0")
            .flag("cert-file", file("server.pem").toString())
            .flag("key-file", file("server-key.pem").toString())
            .flag("trusted-ca-file", file("ca.pem").toString())
            .flag("client-cert-auth", "true")
            .start();
    url = server.listen().getFirst();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static Path file(String name) throws URISyntaxException {
    return Path.of(Objects.requireNonNull(SecuredTest.class.getResource("/tls/" + name)).toURI());
  }

  private static void range(String endpoint, @Nullable Tls tls) throws Exception {
    try (Cluster cluster = new Cluster(ClusterSettings.of(List.of(endpoint)).withTls(tls))) {
      cluster.ask("etcdserverpb.KV/Range", RANGE, CallOptions.within(Duration.ofSeconds(20))).get(30, TimeUnit.SECONDS);
    }
  }

  private static String whyNot(String endpoint, @Nullable Tls tls) {
    try (Cluster cluster = new Cluster(ClusterSettings.of(List.of(endpoint)).withTls(tls))) {
      Throwable end = Unreachable.failureOf(cluster);
      assertThat(end).hasMessage("context deadline exceeded");
      return String.valueOf(Objects.requireNonNull(end.getCause()).getMessage());
    }
  }

  @Test
  void whoHasACertificateAndTrustsTheRightAuthorityIsServed() throws Exception {
    Tls right = new Tls(file("ca.pem"), file("client.pem"), file("client-key.pem"), true);
    range(url.toString(), right);
    range(url.toString().replace("https://", ""), right);
    range(url.toString().replace("127.0.0.1", "localhost"), right);
    // verification can be switched off
    Tls careless = new Tls(null, file("client.pem"), file("client-key.pem"), false);
    range(url.toString(), careless);
  }

  @Test
  void encryptedUnixSocketsAreNamedForTheHostInTheCertificate() throws Exception {
    Tls right = new Tls(file("ca.pem"), file("client.pem"), file("client-key.pem"), true);
    Path path = directory.resolve("localhost:1");
    try (UnixRelay relay = new UnixRelay(path, new InetSocketAddress(url.getHost(), url.getPort()))) {
      range("unixs:" + path, right);
      range("unix://" + path, right);
    }
    assertThat(whyNot("unixs:" + directory.resolve("nobody"), right))
        .endsWith("nobody: connect: no such file or directory\"");
  }

  private static SSLContext context(TrustManager... trust) throws Exception {
    Identity identity = Identity.of(PemFiles.read(file("client.pem")), PemFiles.read(file("client-key.pem")));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {new ShownIdentity(identity)}, trust, null);
    return context;
  }

  private static TrustManager[] trusting(String authority) throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(file(authority))) {
      store.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return factory.getTrustManagers();
  }

  @Test
  void anSslContextReplacesTheFiles() throws Exception {
    Settings settings = Settings.of(url.getAuthority());
    try (Etcd etcd = Etcd.connect(settings.sslContext(context(trusting("ca.pem"))))) {
      assertThat(etcd.keys().put("key", "").revision()).isEqualTo(2);
    }
    assertThat(whyNot(url.toString(), settings.sslContext(context(trusting("stranger.pem"))).tls()))
        .contains("authentication handshake failed");
  }

  @Test
  void theHostIsVerifiedEvenIfTheTrustManagerAcceptsEverything() throws Exception {
    Tls careless = Settings.of().sslContext(context(new Verifier((chain, peer) -> {}))).tls();
    Path path = directory.resolve("other:1");
    try (UnixRelay relay = new UnixRelay(path, new InetSocketAddress(url.getHost(), url.getPort()))) {
      assertThat(whyNot("unixs:" + path, careless)).contains("certificate is valid for localhost, not other");
    }
  }

  @Test
  void othersAreToldWhatIsWrong() throws Exception {
    String failed = "connection error: desc = \"transport: authentication handshake failed: ";
    Tls strange = new Tls(file("stranger.pem"), file("client.pem"), file("client-key.pem"), true);
    assertThat(whyNot(url.toString(), strange))
        .isEqualTo(failed + "tls: failed to verify certificate: x509: certificate signed by unknown authority\"");
    assertThat(whyNot(url.toString(), new Tls(file("ca.pem"), null, null, true))).contains("certificate required");
    assertThat(whyNot(url.toString().replace("https", "http"), null)).startsWith("connection error: desc = \"error");
  }

  /// The server closes the connection while the client still writes its part of the handshake.
  @Test
  void theAlertForARefusedCertificateSurvivesFailedWrites() throws Exception {
    Tls forServersOnly = new Tls(file("ca.pem"), file("server.pem"), file("server-key.pem"), true);
    try (Line line = Dialler.dial(Endpoint.parse(url.toString()), forServersOnly)) {
      for (int i = 0; i < 64; i++) { // more than the sockets' buffers hold
        line.out().write(new byte[256 << 10]);
      }
      assertThatThrownBy(() -> line.in().read()).hasMessageContaining("Received fatal alert");
    }
  }

  @Test
  void encryptionIsNotSpokenWithAServerThatDoesNot() throws Exception {
    try (ScriptedServer plain = new ScriptedServer()) {
      String endpoint = "https://" + plain.settings().endpoints().get(0);
      Thread answering =
          new Thread(
              () -> {
                try {
                  while (true) {
                    plain.greet();
                  }
                } catch (IOException e) {
                  return; // the end of the test
                }
              });
      answering.start();
      assertThat(whyNot(endpoint, null)).contains("tls: first record does not look like a TLS handshake");
      plain.close();
      answering.join();
    }
  }

  @Test
  void filesThatCannotBeUsedAreNamed() throws Exception {
    assertThatThrownBy(() -> new Tls(Path.of("/nowhere/ca.pem"), null, null, true).check())
        .hasMessage("open /nowhere/ca.pem: no such file or directory");
    Path key = file("client-key.pem");
    assertThatThrownBy(() -> new Tls(null, null, key, true).check())
        .hasMessage("KeyFile and CertFile must both be present[key: " + key + ", cert: ]");
    assertThatThrownBy(() -> new Tls(null, file("server.pem"), key, true).check())
        .hasMessage("tls: private key does not match public key");
    new Tls(file("ca.pem"), file("client.pem"), key, true).check();
  }
}
