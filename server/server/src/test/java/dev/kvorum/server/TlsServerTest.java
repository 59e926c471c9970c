package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.AuthEnableRequest;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.server.tls.RawHello;
import dev.kvorum.server.tls.TestAuthority;
import dev.kvorum.server.tls.TestAuthority.Issued;
import dev.kvorum.testing.Ports;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A whole server on TLS, and clients with and without what it asks for.
class TlsServerTest {
  private static final RangeRequest RANGE = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();

  @TempDir Path directory;

  private final TestAuthority authority = new TestAuthority("authority");
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final List<EtcdServer> servers = new ArrayList<>();
  private Path trusted;

  @BeforeEach
  void write() {
    trusted = authority.write(directory.resolve("ca.pem"));
    authority.issue("server", "127.0.0.1", "localhost").write(file("cert"), file("key"));
  }

  @AfterEach
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    servers.forEach(EtcdServer::stop);
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private void start(String... more) throws Exception {
    String url = "https://127.0.0.1:0";
    Stream<String> usual =
        Stream.of(
            "--listen-client-urls=" + url, "--advertise-client-urls=" + url, "--cert-file=" + file("cert"),
            "--key-file=" + file("key"));
    servers.add(TestServer.start(directory, Stream.concat(usual, Stream.of(more)).toArray(String[]::new)));
  }

  private InetSocketAddress address() {
    return servers.getFirst().clientAddresses().getFirst();
  }

  private KVGrpc.KVBlockingStub client(@Nullable Issued shown, String... protocols) throws IOException {
    SslContextBuilder context = GrpcSslContexts.forClient().trustManager(trusted.toFile());
    if (shown != null) {
      shown.write(file("client"), file("client-key"));
      context.keyManager(file("client").toFile(), file("client-key").toFile());
    }
    if (protocols.length > 0) {
      context.protocols(protocols);
    }
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(address()).sslContext(context.build()).build();
    channels.add(channel);
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private void refuses(@Nullable Issued shown) throws IOException {
    KVGrpc.KVBlockingStub client = client(shown);
    assertThatThrownBy(() -> client.range(RANGE)).isInstanceOf(StatusRuntimeException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void clientsAreServedOverEachVersion(String version) throws Exception {
    start();
    KVGrpc.KVBlockingStub client = client(null, version);
    client.put(PutRequest.newBuilder().setKey(RANGE.getKey()).setValue(RANGE.getKey()).build());
    assertThat(client.range(RANGE).getCount()).isEqualTo(1);
  }

  @Test
  void onlyWhomTheAuthorityVouchesForIsLetIn() throws Exception {
    start("--client-cert-auth", "--trusted-ca-file=" + trusted);
    assertThat(client(authority.issue("alice")).range(RANGE).getCount()).isZero();
    refuses(null);
    refuses(new TestAuthority("stranger").issue("alice"));
    Instant now = Instant.now();
    refuses(authority.issue("alice", now.minus(Duration.ofDays(2)), now.minus(Duration.ofDays(1))));
    refuses(authority.issue("alice", now.plus(Duration.ofDays(1)), now.plus(Duration.ofDays(2))));
  }

  /// A token takes precedence over the certificate.
  @Test
  void aClientIsTheUserThatItsCertificateNames() throws Exception {
    start("--client-cert-auth", "--trusted-ca-file=" + trusted, "--bcrypt-cost=4");
    KVGrpc.KVBlockingStub root = client(authority.issue("root"));
    root.put(PutRequest.newBuilder().setKey(RANGE.getKey()).build());
    var auth = AuthGrpc.newBlockingStub(root.getChannel());
    for (String name : List.of("root", "bob")) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("pw").build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole("root").build());
    }
    auth.userAdd(AuthUserAddRequest.newBuilder().setName("alice").setPassword("pw").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    assertThat(root.range(RANGE).getCount()).isEqualTo(1);
    KVGrpc.KVBlockingStub alice = client(authority.issue("alice"));
    assertThatThrownBy(() -> alice.range(RANGE)).hasMessageContaining("etcdserver: permission denied");
    KVGrpc.KVBlockingStub unknown = client(authority.issue("unknown"));
    assertThatThrownBy(() -> unknown.range(RANGE)).hasMessageContaining("etcdserver: permission denied");

    Metadata token = new Metadata();
    token.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
        auth.authenticate(AuthenticateRequest.newBuilder().setName("bob").setPassword("pw").build()).getToken());
    KVGrpc.KVBlockingStub asBob = alice.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token));
    assertThat(asBob.range(RANGE).getCount()).isEqualTo(1);
  }

  /// The gateway does not authenticate by certificate, and says so to a client that relies on it. In etcd, gateway
  /// clients once got the user of the server's own certificate (CVE-2018-16886).
  @Test
  void theJsonGatewaySignsNobodyInByCertificate() throws Exception {
    start("--client-cert-auth", "--trusted-ca-file=" + trusted, "--bcrypt-cost=4", "--enable-ui");
    KVGrpc.KVBlockingStub root = client(authority.issue("root"));
    SSLContext shown =
        ((JdkSslContext)
                SslContextBuilder.forClient()
                    .sslProvider(SslProvider.JDK)
                    .trustManager(trusted.toFile())
                    .keyManager(file("client").toFile(), file("client-key").toFile())
                    .build())
            .context();
    try (HttpClient gateway = HttpClient.newBuilder().sslContext(shown).build()) {
      URI uri = URI.create("https://127.0.0.1:" + address().getPort() + "/v3/kv/range");
      HttpRequest range =
          HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"a2V5\"}")).build();
      assertThat(gateway.send(range, HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(200);
      var auth = AuthGrpc.newBlockingStub(root.getChannel());
      auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("pw").build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      auth.authEnable(AuthEnableRequest.getDefaultInstance());
      assertThat(root.range(RANGE).getCount()).isZero();
      HttpResponse<String> refused = gateway.send(range, HttpResponse.BodyHandlers.ofString());
      assertThat(refused.statusCode()).isEqualTo(400);
      assertThat(refused.body()).startsWith("CommonName of client sending a request against gateway will be ignored");

      // the console's routes take the certificate, but not from a page that came without TLS
      HttpRequest.Builder console =
          HttpRequest.newBuilder(range, (name, value) -> true).uri(uri.resolve("/ui/api/kv/range"));
      console.setHeader("Origin", "https://" + uri.getAuthority());
      assertThat(gateway.send(console.build(), HttpResponse.BodyHandlers.ofString()).statusCode()).isEqualTo(200);
      console.setHeader("Origin", "http://" + uri.getAuthority());
      assertThat(gateway.send(console.build(), HttpResponse.BodyHandlers.ofString()).body()).contains("--cors");
    }
  }

  @Test
  void withoutClientCertAuthACertificateLetsInAndSignsNobodyIn() throws Exception {
    start("--trusted-ca-file=" + trusted, "--bcrypt-cost=4");
    KVGrpc.KVBlockingStub root = client(authority.issue("root"));
    var auth = AuthGrpc.newBlockingStub(root.getChannel());
    auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("pw").build());
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    assertThatThrownBy(() -> root.range(RANGE)).hasMessageContaining("etcdserver: user name is empty");
  }

  @Test
  void aHostNameCanBeAskedOfClients() throws Exception {
    start("--trusted-ca-file=" + trusted, "--client-cert-allowed-hostname=a.example,b.example");
    assertThat(client(authority.issue("alice", "b.example")).range(RANGE).getCount()).isZero();
    refuses(authority.issue("alice", "c.example"));
  }

  @Test
  void certificatesAuthoritiesAndRevocationsAreInForceForTheNextHandshake() throws Exception {
    Issued alice = authority.issue("alice");
    Path revoked = Files.write(file("crl"), authority.revoke());
    start("--client-cert-auth", "--trusted-ca-file=" + trusted, "--client-crl-file=" + revoked);
    assertThat(client(alice).range(RANGE).getCount()).isZero();
    Files.write(revoked, authority.revoke(alice));
    refuses(alice);
    assertThat(client(authority.issue("bob")).range(RANGE).getCount()).isZero();

    TestAuthority next = new TestAuthority("next");
    next.write(trusted);
    next.issue("server", "127.0.0.1").write(file("cert"), file("key"));
    assertThat(client(next.issue("carol")).range(RANGE).getCount()).isZero();
    refuses(authority.issue("bob"));
  }

  @Test
  void aDiscoveryServiceIsReachedUnderItsOwnRules() throws Exception {
    start("--client-cert-auth", "--trusted-ca-file=" + trusted);
    authority.issue("founder").write(file("own"), file("own-key"));
    client(authority.issue("operator"))
        .put(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("/_etcd/registry/t/_config/size"))
                .setValue(ByteString.copyFromUtf8("1"))
                .build());
    String url = "http://127.0.0.1:" + Ports.reserve();
    servers.add(
        TestServer.start(
            file("founder"), "--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url,
            "--discovery-token=t", "--discovery-endpoints=https://127.0.0.1:" + address().getPort(),
            "--discovery-cacert=" + trusted, "--discovery-cert=" + file("own"), "--discovery-key=" + file("own-key")));
  }

  @Test
  void plainHttpAndHttpsCanShareAPort() throws Exception {
    int port = Ports.reserve();
    start("--listen-client-urls=http://127.0.0.1:" + port + ",https://127.0.0.1:" + port);
    assertThat(client(null).range(RANGE).getCount()).isZero();
    assertThat(answerTo("GET /health HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")).startsWith("HTTP/1.1 200 OK");
  }

  /// Under any name, too: the list of hosts is for plain HTTP.
  @Test
  void httpAndMetricsHavePortsOfTheirOwnUnderTheSameRules() throws Exception {
    List<String> urls = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      urls.add("https://localhost:" + Ports.reserve());
    }
    start(
        "--listen-client-http-urls=" + urls.get(0), "--listen-metrics-urls=" + urls.get(1), "--host-whitelist=other");
    for (String url : urls) {
      assertThat(get(url + "/health")).contains("\"health\":\"true\"");
    }
    assertThat(client(null).range(RANGE).getCount()).isZero();
  }

  private String get(String url) throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, authority.trustManagers(), null);
    try (HttpClient client = HttpClient.newBuilder().sslContext(context).build()) {
      HttpRequest request = HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(20)).build();
      return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  @Test
  void whoSpeaksPlainHttpToATlsPortIsTold() throws Exception {
    start();
    assertThat(answerTo("GET /health HTTP/1.1\r\nHost: a\r\n\r\n"))
        .endsWith("Client sent an HTTP request to an HTTPS server.\n");
  }

  private String answerTo(String request) throws IOException {
    InetSocketAddress address = address();
    try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
      socket.setSoTimeout(20_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void clientsWhoNeverFinishTheirHandshakeAreInNobodysWay() throws Exception {
    start();
    InetSocketAddress address = address();
    List<Socket> silent = new ArrayList<>();
    try {
      byte[] hello = RawHello.bytes();
      for (int i = 0; i < 300; i++) {
        Socket socket = new Socket(address.getAddress(), address.getPort());
        silent.add(socket);
        socket.getOutputStream().write(hello, 0, i % 3 == 0 ? 0 : i % 3 == 1 ? hello.length / 2 : hello.length);
      }
      assertThat(client(null).range(RANGE).getCount()).isZero();
    } finally {
      for (Socket socket : silent) {
        socket.close();
      }
    }
  }

  @Test
  void filesThatCannotBeUsedStopTheStart() throws Exception {
    authority.issue("other").write(file("cert"), file("other-key"));
    assertThatThrownBy(this::start)
        .hasMessage("tls: private key does not match public key (" + file("cert") + ", " + file("key") + ")");
    Files.delete(file("cert"));
    assertThatThrownBy(this::start).hasMessage("open " + file("cert") + ": no such file or directory");
  }
}
