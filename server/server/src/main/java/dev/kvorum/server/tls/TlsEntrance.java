package dev.kvorum.server.tls;

import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.api.tls.TlsFailure;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.net.RemoteAddress;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/// Accepts TLS connections that meet the port's requirements. [Admission] handles one connection.
final class TlsEntrance implements Entrance {
  private static final Logger LOG = LoggerFactory.getLogger(TlsEntrance.class);

  private final ServerTls tls;
  private final Handshakes handshakes;
  private final Options options;

  /// @param endpoint the name in the log, `client` or `peer`
  /// @param plainToo also accept connections without TLS
  /// @param atHome a client certificate must be valid for the client's address
  /// @param signsIn a client certificate authenticates the user
  record Options(String endpoint, boolean plainToo, boolean atHome, boolean signsIn) {}

  TlsEntrance(ServerTls tls, Handshakes handshakes, Options options) {
    this.tls = tls;
    this.handshakes = handshakes;
    this.options = options;
  }

  @Override
  public void admit(Channel connection, Runnable serve) {
    connection.pipeline().addLast(new Admission(this, connection, serve));
  }

  Handshakes handshakes() {
    return handshakes;
  }

  Options options() {
    return options;
  }

  /// May read files.
  ServerHandshake newHandshake(Channel connection) throws IOException {
    return new ServerHandshake(tls.current(hostOf(connection)).newEngine(connection.alloc()));
  }

  /// See [KeyUsageFallback#handshakeFailed].
  void handshakeFailed(Channel connection, Throwable why) {
    tls.fallback().handshakeFailed(hostOf(connection), why);
  }

  /// Empty for a unix socket.
  private static String hostOf(Channel connection) {
    return connection.remoteAddress() instanceof InetSocketAddress from ? from.getAddress().getHostAddress() : "";
  }

  /// See [ServerTls#checkClient].
  void checkClient(ServerHandshake complete) throws IOException {
    tls.checkClient(complete);
  }

  /// Logs a rejected connection with the reason.
  void refused(Channel connection, String serverName, Throwable why) {
    LoggingEventBuilder line =
        LOG.atLevel(TlsFailure.isEnd(why) ? Level.DEBUG : Level.WARN)
            .addKeyValue("remote-addr", RemoteAddress.text(connection.remoteAddress()))
            .addKeyValue("server-name", serverName);
    X509Certificate shown = TlsFailure.refused(why);
    if (shown != null) {
      SubjectNames names = SubjectNames.of(shown);
      line =
          line.addKeyValue("ip-addresses", names.addresses())
              .addKeyValue("dns-names", names.hosts())
              .addKeyValue("common-name", SubjectNames.commonName(shown));
    }
    line.addKeyValue("error", TlsFailure.textOf(why))
        .log("rejected connection on " + options.endpoint() + " endpoint");
  }
}
