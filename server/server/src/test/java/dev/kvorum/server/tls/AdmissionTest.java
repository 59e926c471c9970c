package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.Pem;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.server.config.ServerConfig.Security;
import dev.kvorum.server.config.ServerConfig.Tls;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.Listener;
import dev.kvorum.server.tls.TestAuthority.Issued;
import dev.kvorum.server.tls.TlsEntrance.Options;
import dev.kvorum.testing.Await;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdmissionTest {
  private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final int OPEN_MAX = 3;

  @TempDir Path directory;

  private final TestAuthority authority = new TestAuthority("authority");
  private final EventLoops loops = new EventLoops(2);
  private final Handshakes handshakes = new Handshakes(1, OPEN_MAX);
  private final CompletableFuture<Channel> firstAccepted = new CompletableFuture<>();
  private Listener listener;
  private TlsEntrance entrance;

  @BeforeEach
  void listen() throws Exception {
    Path trusted = authority.write(directory.resolve("ca"));
    Path certificate = directory.resolve("cert");
    Path key = directory.resolve("key");
    authority.issue("server", "127.0.0.1").write(certificate, key);
    Tls files =
        new Tls(
            certificate.toString(), key.toString(), "", "", trusted.toString(), "", true, false, List.of(), List.of());
    Security usual = new Security(files, files, false, List.of(), "TLS1.2", "", 1, List.of(), List.of());
    ServerTls tls =
        new ServerTls(TlsFiles.read(files), ClientRules.of(files), new TlsContexts(Protocols.of(usual)), List.of());
    entrance = new TlsEntrance(tls, handshakes, new Options("peer", false, true, true));
    listener = Listener.bind(ANY, loops, Connections.unlimited());
    listener.serve(
        (connection, serve) -> {
          firstAccepted.complete(connection);
          entrance.admit(connection, serve);
        },
        AdmissionTest::greet);
  }

  @AfterEach
  void end() {
    listener.stop();
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  /// Responds to each client with its certificate's name.
  private static void greet(ChannelPipeline pipeline) {
    String name = Objects.requireNonNullElse(ClientCertificate.of(pipeline.channel()).name(), "nobody");
    pipeline.writeAndFlush(Unpooled.copiedBuffer(name + "\n", StandardCharsets.UTF_8));
  }

  private SSLSocket connect(Issued shown) throws Exception {
    return connect(shown, new Socket(listener.address().getAddress(), listener.address().getPort()));
  }

  private SSLSocket connect(Issued shown, Socket plain) throws Exception {
    return connect(clientWith(shown), plain);
  }

  private SSLContext clientWith(Issued shown) throws Exception {
    Identity identity =
        Identity.of(
            Pem.encode(Pem.CERTIFICATE, shown.certificate()),
            Pem.encode("PRIVATE KEY", shown.keys().getPrivate().getEncoded()));
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(new KeyManager[] {new ShownIdentity(identity)}, authority.trustManagers(), null);
    return context;
  }

  private static SSLSocket connect(SSLContext context, Socket plain) throws IOException {
    var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, "127.0.0.1", plain.getPort(), true);
    socket.setSoTimeout(20_000);
    return socket;
  }

  /// @return how it is greeted, empty when it is not let in
  private String visit(Issued shown) throws Exception {
    try (SSLSocket socket = connect(shown)) {
      return new String(socket.getInputStream().readNBytes(6), StandardCharsets.UTF_8);
    } catch (IOException refused) {
      return "";
    }
  }

  @Test
  void whoIsServedIsKnownByTheCommonNameThatHeHasProven() throws Exception {
    assertThat(visit(authority.issue("alice"))).isEqualTo("alice\n");
  }

  @Test
  void aClientThatResumesItsSessionKeepsItsName() throws Exception {
    SSLContext client = clientWith(authority.issue("alice"));
    for (int i = 0; i < 2; i++) {
      try (SSLSocket socket = connect(client, new Socket(ANY.getAddress(), listener.address().getPort()))) {
        assertThat(socket.getInputStream().readNBytes(6)).asString(StandardCharsets.UTF_8).isEqualTo("alice\n");
      }
    }
  }

  /// With TLS 1.3, a client sends data before the server has checked its certificate.
  @Test
  void aBusyServerBuffersLittleOfWhatAClientSendsDuringTheHandshake() throws Exception {
    CompletableFuture<Void> otherHandshakes = new CompletableFuture<>();
    Socket plain =
        new Socket(listener.address().getAddress(), listener.address().getPort()) {
          /// The server becomes busy when it has answered the client's hello.
          @Override
          public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
              @Override
              public int read(byte[] into, int offset, int length) throws IOException {
                int count = super.read(into, offset, length);
                handshakes.next().execute(otherHandshakes::join);
                return count;
              }
            };
          }
        };
    try (SSLSocket socket = connect(authority.issue("alice"), plain)) {
      socket.startHandshake();
      FutureTask<Void> upload =
          new FutureTask<>(
              () -> {
                socket.getOutputStream().write(new byte[16 << 20]);
                return null;
              });
      Thread.ofPlatform().start(upload);
      Channel accepted = firstAccepted.join();
      Admission admission = accepted.pipeline().get(Admission.class);
      Await.until("the server stops reading", () -> !accepted.config().isAutoRead() || upload.isDone());

      assertThat(accepted.eventLoop().submit(admission::unreadBytes).get()).isLessThan(256 << 10);

      otherHandshakes.complete(null);
      upload.get(20, TimeUnit.SECONDS);
      assertThat(socket.getInputStream().readNBytes(6)).asString().isEqualTo("alice\n");
    } finally {
      otherHandshakes.complete(null);
    }
  }

  @Test
  void aRenegotiationEndsTheConnection() throws Exception {
    try (SSLSocket socket = connect(authority.issue("alice"))) {
      socket.setEnabledProtocols(new String[] {"TLSv1.2"});
      assertThat(socket.getInputStream().readNBytes(6)).asString().isEqualTo("alice\n");
      socket.startHandshake(); // it only sends the hello
      assertThatIOException()
          .isThrownBy(() -> new DataInputStream(socket.getInputStream()).readByte())
          .isNotInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void aCertificateMustSpeakForTheAddressItIsShownFrom() throws Exception {
    assertThat(visit(authority.issue("there", "127.0.0.1"))).isEqualTo("there\n");
    assertThat(visit(authority.issue("there", "10.1.2.3"))).isEmpty();
    assertThat(visit(authority.issue("named", "10.1.2.3", "localhost"))).isEqualTo("named\n");
  }

  @Test
  void whoSaysNothingIsLeftAfterTenSeconds() {
    EmbeddedChannel connection = new EmbeddedChannel();
    entrance.admit(connection, () -> {});
    connection.advanceTimeBy(9, TimeUnit.SECONDS);
    connection.runScheduledPendingTasks();
    assertThat(connection.isOpen()).isTrue();
    connection.advanceTimeBy(1, TimeUnit.SECONDS);
    connection.runScheduledPendingTasks();
    connection.runPendingTasks();
    assertThat(connection.isOpen()).isFalse();
  }

  @Test
  void ofTooManyUnfinishedHandshakesTheOldestIsCutOff() throws Exception {
    byte[] hello = RawHello.bytes();
    List<Socket> unfinished = new ArrayList<>();
    try {
      for (int i = 0; i <= OPEN_MAX; i++) {
        Socket socket = new Socket(listener.address().getAddress(), listener.address().getPort());
        unfinished.add(socket);
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(hello);
        assertThat(socket.getInputStream().read()).as("the answer to a greeting").isEqualTo(22);
      }
      unfinished.getFirst().getInputStream().readAllBytes(); // ends, before its ten seconds are over
      assertThat(visit(authority.issue("alice"))).isEqualTo("alice\n");
    } finally {
      for (Socket socket : unfinished) {
        socket.close();
      }
    }
  }
}
