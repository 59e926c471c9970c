package dev.kvorum.server.tls;

import dev.kvorum.api.tls.RefusedCertificate;
import dev.kvorum.api.tls.SubjectNames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/// Takes one connection through a [TlsEntrance]. It runs on the connection's loop, except for slow work.
///
/// It allocates nothing before the first byte. It then runs the handshake, in steps on a thread of [Handshakes], and
/// checks the client. Data that arrives meanwhile is buffered for the next handler.
final class Admission extends ChannelInboundHandlerAdapter {
  /// With which each handshake begins.
  private static final byte HANDSHAKE_RECORD = 22;

  /// What Go's HTTP server says.
  private static final String NO_TLS =
      "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

  /// With TLS 1.3, a client sends data while a step still checks its certificate. Reading stops at this size.
  private static final int EARLY_BYTES_MAX = 16 << 10;

  private final TlsEntrance entrance;
  private final Channel connection;
  private final Runnable serve;
  private final HandshakeDeadline deadline;
  private final List<Object> kept = new ArrayList<>();
  /// What has arrived during the handshake, and no step has taken yet. A copy in the heap, which needs no release.
  private ByteBuf unread = Unpooled.EMPTY_BUFFER;
  /// Null before the first byte of a handshake, and after its end.
  private @Nullable Executor thread;
  /// Null until the first step has made it. A running step owns it.
  private @Nullable ServerHandshake handshake;
  /// Why the connection has ended during a step.
  private @Nullable Throwable loss;
  private Runnable closed = () -> {};
  private String serverName = "";
  private boolean begun;
  private boolean isStepRunning;
  private boolean over;

  /// @param rest the input that the step has not used
  private record Step(ByteBuf rest, ByteBuf output, @Nullable Throwable failure) {}

  Admission(TlsEntrance entrance, Channel connection, Runnable serve) {
    this.entrance = entrance;
    this.connection = connection;
    this.serve = serve;
    this.deadline = new HandshakeDeadline(connection.eventLoop(), () -> refuse(new IOException("tls: i/o timeout")));
  }

  /// The bytes that wait for the handshake's next step.
  int unreadBytes() {
    return unread.readableBytes();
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
    if (!begun && message instanceof ByteBuf bytes && bytes.isReadable()) {
      begun = true;
      if (bytes.getByte(bytes.readerIndex()) != HANDSHAKE_RECORD) {
        kept.add(message);
        servePlain(context, bytes);
        return;
      }
      serverName = ClientHello.serverName(bytes);
      closed = entrance.handshakes().opened(connection);
      thread = entrance.handshakes().next();
    }
    if (thread != null && message instanceof ByteBuf bytes) {
      unread = Unpooled.copiedBuffer(unread, bytes);
      bytes.release();
      startStep(context);
    } else {
      kept.add(message);
    }
  }

  /// The response helps users that type `http` for `https`. A gRPC client could not read it.
  private void servePlain(ChannelHandlerContext context, ByteBuf said) {
    if (entrance.options().plainToo()) {
      letIn(context);
      return;
    }
    String begin = said.toString(StandardCharsets.US_ASCII);
    if (begin.matches("(?s)(GET|HEAD|POST|PUT|DELETE|OPTIONS) .*")) {
      connection.writeAndFlush(Unpooled.copiedBuffer(NO_TLS, StandardCharsets.US_ASCII));
    }
    refuse(new IOException("tls: first record does not look like a TLS handshake"));
  }

  // ---- The handshake ----

  private void startStep(ChannelHandlerContext context) {
    if (isStepRunning) {
      connection.config().setAutoRead(unread.readableBytes() < EARLY_BYTES_MAX);
      return;
    }
    ByteBuf input = unread;
    unread = Unpooled.EMPTY_BUFFER;
    isStepRunning = true;
    deadline.waitForServer();
    Objects.requireNonNull(thread).execute(() -> runStep(context, input));
  }

  /// On a thread of [Handshakes].
  private void runStep(ChannelHandlerContext context, ByteBuf input) {
    ByteBuf output = Unpooled.EMPTY_BUFFER;
    Throwable failure = null;
    try {
      if (handshake != null || connection.isActive()) {
        output = connection.alloc().directBuffer(ServerHandshake.OUTPUT_BYTES);
        handshake = handshake == null ? entrance.newHandshake(connection) : handshake;
        handshake.advance(input, output);
        if (handshake.isComplete()) {
          entrance.checkClient(handshake);
        }
      }
    } catch (IOException | RuntimeException | OutOfMemoryError e) { // direct memory has a limit of its own
      failure = e;
      entrance.handshakeFailed(connection, e);
    }
    Step step = new Step(input, output, failure);
    connection.eventLoop().execute(() -> endStep(context, step));
  }

  private void endStep(ChannelHandlerContext context, Step step) {
    isStepRunning = false;
    connection.writeAndFlush(step.output());
    if (over || handshake == null || step.failure() != null) {
      refuse(Objects.requireNonNullElseGet(step.failure(), ClosedChannelException::new));
      releaseEngine();
      return;
    }
    deadline.waitForClient();
    connection.config().setAutoRead(true);
    boolean hasArrived = unread.isReadable();
    unread = Unpooled.copiedBuffer(step.rest(), unread);
    if (hasArrived && !handshake.isComplete()) {
      startStep(context);
    } else if (loss != null) {
      refuse(loss);
    } else if (handshake.isComplete()) {
      secure(context, handshake.engine());
    }
  }

  /// Gives the engine to Netty's handler, which releases it.
  private void secure(ChannelHandlerContext context, SSLEngine engine) {
    thread = null;
    handshake = null;
    connection.pipeline().addFirst(new MeasuredSslHandler(engine, connection));
    identify(context, certificateOf(engine));
    if (unread.isReadable()) {
      connection.pipeline().fireChannelRead(unread).fireChannelReadComplete();
    } else if (connection.isActive()) {
      // BoringSSL has nothing to send now, and Nagle's algorithm holds the client's request until it has an ACK.
      connection.config().setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_QUICKACK), true);
    }
  }

  private void releaseEngine() {
    if (!isStepRunning && handshake != null) {
      ReferenceCountUtil.release(handshake.engine());
      handshake = null;
    }
  }

  // ---- The client's identity ----

  private void identify(ChannelHandlerContext context, @Nullable X509Certificate shown) {
    if (shown == null) {
      letIn(context);
      return;
    }
    ClientCertificate.note(connection, shown, entrance.options().signsIn());
    if (!entrance.options().atHome() || !(connection.remoteAddress() instanceof InetSocketAddress from)) {
      letIn(context); // a unix socket has no address to check
      return;
    }
    ClientAddress address = new ClientAddress(SubjectNames.of(shown), from.getAddress().getHostAddress());
    if (address.isNamed()) {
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

  private static @Nullable X509Certificate certificateOf(SSLEngine engine) {
    try {
      return (X509Certificate) engine.getSession().getPeerCertificates()[0];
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
    releaseEngine();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    lose(new ClosedChannelException());
    context.fireChannelInactive();
  }

  /// The input of a step may hold the client's alert, which is the better reason.
  private void lose(Throwable why) {
    if (!isStepRunning) {
      refuse(why);
    } else if (loss == null) {
      loss = why;
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    kept.forEach(ReferenceCountUtil::release);
    kept.clear();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    lose(cause);
  }
}
