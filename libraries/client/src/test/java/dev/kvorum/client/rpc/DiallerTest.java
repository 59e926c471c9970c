package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.net.ConnectRace;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The first bytes that a server or a proxy receives from the client.
class DiallerTest {
  private static final int DEADLINE_MILLIS = 30_000;
  private static final int TLS_HANDSHAKE = 22;
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private ServerSocket server;

  @BeforeEach
  void listen() throws IOException {
    server = listener();
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  private static ServerSocket listener() throws IOException {
    ServerSocket listener = new ServerSocket(0, 10, LOOPBACK);
    listener.setSoTimeout(DEADLINE_MILLIS);
    return listener;
  }

  private static String address(ServerSocket listener) {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private Socket accept() throws IOException {
    Socket socket = server.accept();
    socket.setSoTimeout(DEADLINE_MILLIS);
    return socket;
  }

  private FutureTask<Line> dialThroughProxy(String endpoint, @Nullable Tls tls) {
    Map<String, String> variables = Map.of("https_proxy", "http://user:p%40ss@" + address(server));
    FutureTask<Line> line = new FutureTask<>(() -> Dialler.dial(Endpoint.parse(endpoint), tls, variables));
    new Thread(line).start();
    return line;
  }

  /// Reads a request head, and answers it.
  private static String answer(Socket client, String response) throws IOException {
    StringBuilder head = new StringBuilder();
    while (!head.toString().endsWith("\r\n\r\n")) {
      head.append((char) client.getInputStream().readNBytes(1)[0]);
    }
    client.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
    return head.toString();
  }

  @ParameterizedTest(name = "{0}a,{1}b: b uses TLS: {2}")
  @CsvSource({"https://, '', true", "https://, http://, true", "http://, https://, true", "http://, '', false"})
  void allEndpointsUseTlsIfTheFirstDoes(String firstScheme, String secondScheme, boolean tls) throws IOException {
    try (ServerSocket first = listener()) {
      Cluster cluster =
          new Cluster(ClusterSettings.of(List.of(firstScheme + address(first), secondScheme + address(server))));
      try (cluster;
          Socket second = accept()) {
        assertThat(second.getInputStream().read()).isEqualTo(tls ? TLS_HANDSHAKE : 'P');
      }
    }
  }

  @Test
  void aLearnedEndpointUsesTlsIfTheConfiguredOneDoes() throws IOException {
    try (ServerSocket first = listener();
        Cluster cluster = new Cluster(ClusterSettings.of(List.of("https://" + address(first))))) {
      cluster.turnTo(List.of("http://" + address(server)));
      try (Socket learned = accept()) {
        assertThat(learned.getInputStream().read()).isEqualTo(TLS_HANDSHAKE);
      }
    }
  }

  @Test
  void aProxyGetsTheNameAndItsCredentialsAndNoByteOfTheServerIsLost() throws Exception {
    FutureTask<Line> dialled = dialThroughProxy("far.test:2379", null);
    try (Socket client = accept()) {
      assertThat(answer(client, "HTTP/1.1 200 OK\r\nVia: test\r\n\r\nS"))
          .isEqualTo(
              "CONNECT far.test:2379 HTTP/1.1\r\nHost: far.test:2379\r\n"
                  + "Proxy-Authorization: Basic dXNlcjpwQHNz\r\n\r\n");
      try (Line line = dialled.get(DEADLINE_MILLIS, TimeUnit.MILLISECONDS)) {
        assertThat(line.in().read()).isEqualTo('S');
      }
    }
  }

  @Test
  void aRefusalNamesTheProxyWithoutItsPassword() throws Exception {
    FutureTask<Line> dialled = dialThroughProxy("far.test:2379", null);
    try (Socket client = accept()) {
      answer(client, "HTTP/1.1 403 Forbidden\r\n\r\n");
      assertThatThrownBy(() -> dialled.get(DEADLINE_MILLIS, TimeUnit.MILLISECONDS))
          .cause()
          .hasMessage(
              "transport: Error while dialing: HTTPS_PROXY " + address(server)
                  + ": failed to do connect handshake, response: HTTP/1.1 403 Forbidden");
    }
  }

  @ParameterizedTest
  @CsvSource({"etcd, etcd", "db.example.test., db.example.test"})
  void theServerNameIsSentAsGoSendsIt(String host, String sent) throws Exception {
    dialThroughProxy(host + ":2379", new Tls(null, null, null, false));
    try (Socket client = accept()) {
      answer(client, "HTTP/1.0 200 OK\r\n\r\n");
      InputStream in = client.getInputStream();
      byte[] header = in.readNBytes(5);
      byte[] hello = in.readNBytes((header[3] & 0xff) << 8 | header[4] & 0xff);
      assertThat(new String(hello, StandardCharsets.ISO_8859_1)).contains((char) sent.length() + sent);
    }
  }

  @ParameterizedTest
  @CsvSource({"0.0.0.0", "[::]"})
  void aWildcardAddressMeansLoopback(String host) throws Exception {
    try (Line line = Dialler.dial(Endpoint.parse(host + ":" + server.getLocalPort()), null, Map.of());
        Socket client = accept()) {
      assertThat(client.getLocalAddress()).isEqualTo(LOOPBACK);
    }
  }

  @Test
  void anEndpointWithoutAHostCannotBeVerified() {
    assertThatThrownBy(() -> Dialler.dial(Endpoint.parse(":" + server.getLocalPort()), Tls.USUAL))
        .hasMessageContaining("either ServerName or InsecureSkipVerify must be specified");
  }

  @Test
  void aSilentAddressDoesNotHoldUpTheNextAndItsSocketIsClosed() throws Exception {
    InetAddress silent = InetAddress.getByName("::1");
    CompletableFuture<Socket> waiting = new CompletableFuture<>();
    CompletableFuture<Boolean> end = new CompletableFuture<>();
    ConnectRace.Attempt attempt =
        (socket, address) -> {
          if (address.equals(silent)) {
            waiting.complete(socket);
            end.join();
            throw new IOException("i/o timeout");
          }
          socket.connect(new InetSocketAddress(address, server.getLocalPort()));
        };
    try (Socket winner = ConnectRace.run(List.of(silent, LOOPBACK), attempt)) {
      assertThat(winner.getInetAddress()).isEqualTo(LOOPBACK);
      assertThat(waiting.get(DEADLINE_MILLIS, TimeUnit.MILLISECONDS).isClosed()).isTrue();
    } finally {
      end.complete(true);
    }
  }

  @Test
  void whenAllAddressesFailTheFirstFailureIsReported() throws Exception {
    List<InetAddress> addresses = List.of(LOOPBACK, InetAddress.getByName("::1"));
    ConnectRace.Attempt attempt =
        (socket, address) -> {
          throw new IOException(address.getHostAddress());
        };
    assertThatThrownBy(() -> ConnectRace.run(addresses, attempt)).hasMessage(LOOPBACK.getHostAddress());
  }
}
