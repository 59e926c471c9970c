package dev.kvorum.server.peer;

import dev.kvorum.api.tls.Pem;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.tls.TestAuthority;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.net.Socket;
import java.util.List;
import javax.net.ssl.SSLContext;

/// Both threads also use the connection's TLS engine. Maven runs these tests with BoringSSL, and with the JDK's TLS.
class TlsAttachedStreamTest extends AttachedStreamTest {
  private final TestAuthority authority = new TestAuthority("authority");

  @Override
  Entrance entrance() throws Exception {
    TestAuthority.Issued issued = authority.issue("member");
    Pem certificate = new Pem(Pem.CERTIFICATE, false, issued.certificate());
    SslContext tls =
        SslContextBuilder.forServer(issued.keys().getPrivate(), Pem.certificates(List.of(certificate)))
            .sslProvider(Boolean.getBoolean("kvorum.tls.native") ? SslProvider.OPENSSL : SslProvider.JDK)
            .build();
    return (connection, serve) -> {
      connection.pipeline().addFirst(tls.newHandler(connection.alloc()));
      serve.run();
    };
  }

  @Override
  Socket layerOver(Socket connected) throws Exception {
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, authority.trustManagers(), null);
    return tls.getSocketFactory().createSocket(connected, "member", connected.getPort(), true);
  }
}
