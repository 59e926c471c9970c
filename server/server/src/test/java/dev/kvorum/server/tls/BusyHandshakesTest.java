package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.config.ServerConfig.Tls;
import dev.kvorum.server.tls.TlsEntrance.Options;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BusyHandshakesTest {
  private final EmbeddedChannel connection = new EmbeddedChannel();

  private static ServerTls tls(Path directory) throws Exception {
    String certificate = directory.resolve("cert").toString();
    String key = directory.resolve("key").toString();
    new TestAuthority("authority").issue("server", "127.0.0.1").write(Path.of(certificate), Path.of(key));
    Tls files = new Tls(certificate, key, "", "", "", "", false, false, List.of(), List.of());
    Protocols protocols = new Protocols(List.of("TLSv1.3"), List.of("TLS_AES_128_GCM_SHA256"));
    return new ServerTls(TlsFiles.read(files), ClientRules.of(files), new TlsContexts(protocols), List.of());
  }

  private boolean isOpenAfter(int seconds) {
    connection.runPendingTasks();
    connection.advanceTimeBy(seconds, TimeUnit.SECONDS);
    connection.runPendingTasks();
    connection.runPendingTasks();
    return connection.isOpen();
  }

  @Test
  void aClientIsNotClosedBecauseOtherHandshakesKeepTheServerBusy(@TempDir Path directory) throws Exception {
    Handshakes handshakes = new Handshakes(1, 10);
    CompletableFuture<Void> otherHandshakes = new CompletableFuture<>();
    handshakes.next().execute(otherHandshakes::join);
    connection.freezeTime();
    new TlsEntrance(tls(directory), handshakes, new Options("client", false, false, false)).admit(connection, () -> {});
    connection.writeInbound(Unpooled.wrappedBuffer(RawHello.bytes()));
    try {
      assertThat(isOpenAfter(29)).isTrue();
      assertThat(isOpenAfter(1)).isFalse();
    } finally {
      connection.close();
      otherHandshakes.complete(null);
    }
  }

  @Test
  void theClientsTenSecondsAddUpAroundTheServersSteps() {
    connection.freezeTime();
    HandshakeDeadline deadline = new HandshakeDeadline(connection.eventLoop(), connection::close);
    deadline.start();
    assertThat(isOpenAfter(6)).isTrue();
    deadline.waitForServer();
    assertThat(isOpenAfter(20)).isTrue();
    deadline.waitForClient();
    assertThat(isOpenAfter(3)).isTrue();
    assertThat(isOpenAfter(1)).isFalse();
  }
}
