package dev.kvorum.server.tls;

import dev.kvorum.api.tls.RefusedCertificate;
import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.server.net.Connections;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// Takes one connection through a [TlsEntrance]. It runs on the connection's loop, except for slow work.
///
/// It allocates nothing before the first byte. It then runs the handshake and checks the client. Data that arrives
/// meanwhile is buffered for the next handler.
final class Admission extends ChannelInboundHandlerAdapter {
  /// With which each handshake begins.
  private static final byte HANDSHAKE_RECORD = 22;

  /// What Go's HTTP server says.
  private static final String NO_TLS =
      "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

  private final TlsEntrance entrance;
  private final Channel connection;
  private final Runnable serve;
  private final HandshakeDeadline deadline;
  private final List<Object> kept = new ArrayList<>();
  private @Nullable SslHandler handshake;
  private Runnable closed = () -> {};
  private String serverName = "";
  private boolean begun;
  private volatile boolean shaken;
  private boolean over;

  Admission(TlsEntrance entrance, Channel connection, Runnable serve) {
    this.entrance = entrance;
    this.connection = connection;
    this.serve = serve;
    this.deadline = new HandshakeDeadline(connection.eventLoop(), () -> refuse(new IOException("tls: i/o timeout")));
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    deadline.start();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (over) {
      ReferenceCountUtil.release(message);
      return;
    }
    kept.add(message);
    if (!begun && message instanceof ByteBuf bytes && bytes.isReadable()) {
      begun = true;
      if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD) {
        serverName = ClientHello.serverName(bytes);
        connection.config().setAutoRead(false);
        closed = entrance.handshakes().opened(connection);
        Executor thread = deadline.excluding(entrance.handshakes().next());
        thread.execute(() -> prepare(thread));
      } else if (entrance.options().plainToo()) {
        letIn(context);
      } else {
        refusePlain(bytes);
      }
    }
  }

  /// Helps users that type `http` for `https`. A gRPC client could not read the response.
  private void refusePlain(ByteBuf said) {
    String begin = said.toString(StandardCharsets.US_ASCII);
    if (begin.matches("(?s)(GET|HEAD|POST|PUT|DELETE|OPTIONS) .*")) {
      connection.writeAndFlush(Unpooled.copiedBuffer(NO_TLS, StandardCharsets.US_ASCII));
    }
    refuse(new IOException("tls: first record does not look like a TLS handshake"));
  }

  // ---- The handshake ----

  /// On a thread of [Handshakes].
  private void prepare(Executor thread) {
    if (!connection.isActive()) {
      return;
    }
    try {
      SslHandler prepared = entrance.handler(connection, step -> runStep(thread, step));
      connection.eventLoop().execute(() -> shake(prepared));
    } catch (IOException | RuntimeException e) {
      connection.eventLoop().execute(() -> refuse(e));
    }
  }

  /// The JDK has no steps to run after the handshake, unless the client begins another. Go refuses that renegotiation,
  /// which costs the server more than the client.
  private void runStep(Executor thread, Runnable step) {
    if (shaken) {
      connection.eventLoop().execute(() -> Connections.cut(connection));
    } else {
      thread.execute(step);
    }
  }

  private void shake(SslHandler prepared) {
    if (over) {
      return;
    }
    handshake = prepared;
    prepared.setHandshakeTimeoutMillis(0); // the deadline is already running
    connection.pipeline().addFirst(prepared);
    List<Object> heard = List.copyOf(kept);
    kept.clear();
    heard.forEach(connection.pipeline()::fireChannelRead);
    connection.pipeline().fireChannelReadComplete();
    connection.config().setAutoRead(true);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof SslHandshakeCompletionEvent done) {
      if (done.isSuccess()) {
        shaken = true;
        identify(context);
      } else {
        refuse(done.cause());
      }
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  // ---- The client's identity ----

  private void identify(ChannelHandlerContext context) {
    X509Certificate shown = certificate();
    if (shown == null) {
      letIn(context);
      return;
    }
    if (shown.getNotAfter().toInstant().isBefore(Instant.now())) { // a resumed session can outlive its certificate
      refuse(new RefusedCertificate(shown, new CertificateException("x509: certificate has expired")));
      return;
    }
    if (entrance.options().signsIn()) {
      ClientCertificate.note(connection, shown);
    }
    if (!(connection.remoteAddress() instanceof InetSocketAddress from)) {
      letIn(context); // a unix socket has no address to check
      return;
    }
    ClientAddress address = new ClientAddress(SubjectNames.of(shown), from.getAddress().getHostAddress());
    if (!entrance.options().atHome() || address.isNamed()) {
      letIn(context);
      return;
    }
    deadline.start();
    connection.config().setAutoRead(false);
    Executor loop = connection.eventLoop();
    address.lookUp(loop, refusal -> loop.execute(() -> decide(context, shown, refusal)));
  }

  private void decide(ChannelHandlerContext context, X509Certificate shown, @Nullable CertificateException refusal) {
    if (refusal == null) {
      letIn(context);
    } else {
      refuse(new RefusedCertificate(shown, refusal));
    }
  }

  private @Nullable X509Certificate certificate() {
    try {
      return handshake == null ? null : (X509Certificate) handshake.engine().getSession().getPeerCertificates()[0];
    } catch (SSLPeerUnverifiedException nobodyAsked) {
      return null;
    }
  }

  // ---- The end ----

  private void letIn(ChannelHandlerContext context) {
    if (over) {
      return;
    }
    finish();
    connection.config().setAutoRead(true);
    serve.run();
    if (!kept.isEmpty()) {
      kept.forEach(context::fireChannelRead);
      kept.clear();
      context.fireChannelReadComplete();
    }
    context.pipeline().remove(this);
  }

  private void refuse(Throwable why) {
    if (!over) {
      finish();
      entrance.refused(connection, serverName, why);
      connection.eventLoop().execute(connection::close); // once the client has been told
    }
  }

  private void finish() {
    over = true;
    deadline.stop();
    closed.run();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    refuse(new ClosedChannelException());
    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    kept.forEach(ReferenceCountUtil::release);
    kept.clear();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    refuse(cause);
  }
}
