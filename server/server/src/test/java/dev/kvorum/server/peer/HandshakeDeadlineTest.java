package dev.kvorum.server.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.StartRequest;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.tls.Handshakes;
import dev.kvorum.server.tls.MemberTls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A call over TLS ends, whatever a relay does with the connection while the member behind the relay is down.
class HandshakeDeadlineTest {
  private static final long NEVER = TimeUnit.HOURS.toNanos(1);

  private final EventLoops loops = new EventLoops(1);
  private ServerSocket relay;
  private PeerClient client;
  private Path fixtures;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    List<String> flags = List.of("--data-dir=" + directory, "--peer-auto-tls");
    StartRequest.Serve request = (StartRequest.Serve) Arguments.read("etcd", flags, Map.of(), () -> "");
    MemberTls tls = new MemberTls(request.config(), new Handshakes(1, 10));
    fixtures = directory.resolve("fixtures/peer");
    client = new PeerClient(loops.next(), new Dialling(tls.dialling(), null));
    relay = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  @AfterEach
  void end() throws IOException {
    client.close();
    relay.close();
    var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private CompletableFuture<PeerAnswer> ask(String path, long readNanos) throws Exception {
    GoUrl url = GoUrl.parse("https://127.0.0.1:" + relay.getLocalPort());
    return client.ask(PeerRequest.get(url, path), new PeerClient.Deadlines(NEVER, NEVER, readNanos), 100);
  }

  /// The relay usually closes before the first handshake of a process is prepared. Later handshakes have begun by then.
  @Test
  void aCallFailsWhenTheConnectionIsClosedAtOnce() throws Exception {
    for (int i = 0; i < 5; i++) {
      CompletableFuture<PeerAnswer> answer = ask("/", NEVER);
      relay.accept().close();
      assertThatExceptionOfType(ExecutionException.class)
          .isThrownBy(() -> answer.get(20, TimeUnit.SECONDS))
          .withCauseInstanceOf(IOException.class);
    }
  }

  @Test
  void aHandshakeMayBeSilentNoLongerThanAnAnswer() throws Exception {
    CompletableFuture<PeerAnswer> answer = ask("/", TimeUnit.MILLISECONDS.toNanos(50));
    assertThatExceptionOfType(ExecutionException.class)
        .isThrownBy(() -> answer.get(20, TimeUnit.SECONDS))
        .withMessageContaining("TLS handshake timeout");
  }

  /// A member that is short of processor time would otherwise begin one handshake after another, and finish none.
  @Test
  void aHandshakeOutlivesItsCallAndServesTheNext() throws Exception {
    Identity identity =
        Identity.of(Files.readAllBytes(fixtures.resolve("cert.pem")), Files.readAllBytes(fixtures.resolve("key.pem")));
    SSLContext server = SSLContext.getInstance("TLS");
    server.init(new KeyManager[] {new ShownIdentity(identity)}, null, null);
    CompletableFuture<PeerAnswer> first = ask("/first", NEVER);
    try (Socket plain = relay.accept()) {
      plain.setSoTimeout(20_000);
      InputStream hello = new ByteArrayInputStream(plain.getInputStream().readNBytes(1));
      first.cancel(false);
      client.loop().submit(() -> {}).sync();

      var secure = (SSLSocket) server.getSocketFactory().createSocket(plain, hello, true);
      secure.startHandshake();
      var _ = ask("/second", NEVER);

      assertThat(new String(secure.getInputStream().readNBytes(11), US_ASCII)).isEqualTo("GET /second");
    }
  }

  @Test
  void whileAHandshakeIsSilentTheNextCallBeginsNone() throws Exception {
    var _ = ask("/first", NEVER);
    try (Socket first = relay.accept()) {
      assertThat(first.getInputStream().read()).as("the beginning of a handshake").isPositive();
      CompletableFuture<PeerAnswer> answer = ask("/second", TimeUnit.MILLISECONDS.toNanos(200));
      try (Socket second = relay.accept()) {
        assertThat(second.getInputStream().readAllBytes()).isEmpty();
      }
      assertThatExceptionOfType(ExecutionException.class)
          .isThrownBy(() -> answer.get(20, TimeUnit.SECONDS))
          .withMessageContaining("TLS handshake timeout");
    }
  }
}
