package dev.kvorum.server.peer;

import dev.kvorum.api.net.HttpProxy;
import dev.kvorum.api.tls.TlsFailure;
import dev.kvorum.env.Cancellable;
import dev.kvorum.server.config.GoPath;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.http.HttpStream;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.HostNames;
import dev.kvorum.server.net.ProxyRoute;
import dev.kvorum.server.net.TcpDial;
import dev.kvorum.server.tls.ClientTls;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Asks other members over HTTP/1.1.
///
/// ```java
/// client.ask(PeerRequest.get(url, "/members"), timeoutNanos, answerBytesMax).thenAccept(answer -> …);
/// ```
///
/// Any thread may send requests. All callbacks run on the client's loop and must not block. Idle connections are
/// reused. Requests are never retried, because a repeated proposal would be applied twice.
public final class PeerClient implements AutoCloseable {
  /// Shorter than the 5 s after which etcd closes a silent connection: one that is being closed must not be taken.
  private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(4_500);

  private static final long NEVER_NANOS = TimeUnit.DAYS.toNanos(1);
  private static final long HANDSHAKE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  /// As many as the lease renewals that a follower has in flight to an etcd leader.
  private static final int IDLE_MAX = 512;

  /// The handshakes that may go on after their calls were canceled. A peer that is slower than the calls' timeouts
  /// would otherwise get one handshake after another, which makes it slower still.
  private static final int SPARE_HANDSHAKES_MAX = 16;

  private static final int HEAD_BYTES_MAX = 64 << 10;

  private static final HttpDecoderConfig DECODING =
      new HttpDecoderConfig()
          .setMaxInitialLineLength(HEAD_BYTES_MAX)
          .setMaxHeaderSize(HEAD_BYTES_MAX)
          .setMaxChunkSize(64 << 10);

  private static final String STOPPING = "this member is stopping";

  private final EventLoop loop;
  private final Dialling dialling;
  private final HostNames names;
  private final Set<Channel> open = new HashSet<>();
  private final Map<String, Deque<PeerConnection>> idle = new HashMap<>();
  private final Map<String, HandshakeTurns> handshakeTurns = new HashMap<>();
  private final Set<Call> spareHandshakes = new HashSet<>();
  private boolean closed;

  /// The timeouts of a request. Progress restarts them.
  ///
  /// @param dialNanos to resolve the name and connect
  /// @param handshakeNanos for the TLS handshake after that; never more than 10 s, as in etcd
  /// @param writeNanos while the peer reads nothing of the request
  /// @param readNanos while the peer sends nothing, after the whole request
  public record Deadlines(long dialNanos, long handshakeNanos, long writeNanos, long readNanos) {
    /// The handshake may take as long as an answer may be silent.
    public Deadlines(long dialNanos, long writeNanos, long readNanos) {
      this(dialNanos, readNanos, writeNanos, readNanos);
    }

    /// For a caller that ends the call itself when the request or the answer takes too long.
    Deadlines untilConnected() {
      return new Deadlines(dialNanos, handshakeNanos, NEVER_NANOS, NEVER_NANOS);
    }
  }

  public PeerClient(EventLoop loop, Dialling dialling) {
    this.loop = loop;
    this.dialling = dialling;
    this.names = new HostNames(loop);
  }

  public EventLoop loop() {
    return loop;
  }

  /// Asks, and gathers the answer, whatever its status. It fails with an [IOException] when no whole answer has come
  /// after `timeoutNanos`, and when it is longer than `answerBytesMax`. Cancelling it ends the call.
  public CompletableFuture<PeerAnswer> ask(PeerRequest request, long timeoutNanos, int answerBytesMax) {
    CompletableFuture<PeerAnswer> answer =
        ask(request, new Deadlines(timeoutNanos, NEVER_NANOS, NEVER_NANOS), answerBytesMax);
    if (!answer.isDone()) {
      Runnable late = () -> answer.completeExceptionally(new IOException("no answer in time from " + request.member()));
      Future<?> timeout = loop.schedule(late, timeoutNanos, TimeUnit.NANOSECONDS);
      answer.whenComplete((done, failure) -> timeout.cancel(false));
    }
    return answer;
  }

  /// As above, but it times out only when the peer makes no progress.
  public CompletableFuture<PeerAnswer> ask(PeerRequest request, Deadlines deadlines, int answerBytesMax) {
    return ask(request, deadlines, answerBytesMax, whole -> {});
  }

  /// As above, for a request whose body comes in pieces.
  ///
  /// @param body begins to write it; see [AnswerReader#connected]
  public CompletableFuture<PeerAnswer> ask(
      PeerRequest request, Deadlines deadlines, int answerBytesMax, Consumer<HttpStream> body) {
    CompletableFuture<PeerAnswer> answer = new CompletableFuture<>();
    try {
      Cancellable call = open(request, deadlines, new WholeAnswer(answerBytesMax, answer, body));
      answer.whenComplete(
          (done, failure) -> {
            if (failure != null) {
              call.cancel();
            }
          });
    } catch (RejectedExecutionException stopped) {
      answer.completeExceptionally(new IOException(STOPPING, stopped));
    }
    return answer;
  }

  /// Sends a request and streams the response.
  ///
  /// @return cancels the call at once; `reader` gets no further calls
  /// @throws RejectedExecutionException once the loop has ended
  public Cancellable open(PeerRequest request, Deadlines deadlines, AnswerReader reader) {
    Call call = new Call(request, deadlines, reader);
    loop.execute(call::begin);
    return () -> {
      if (loop.inEventLoop()) {
        call.cancel();
      } else if (!loop.isShuttingDown()) {
        loop.execute(call::cancel);
      }
    };
  }

  /// Breaks off all calls under way, and takes no more.
  @Override
  public void close() {
    if (!loop.isShuttingDown()) {
      loop.execute(
          () -> {
            closed = true;
            List.copyOf(open).forEach(Channel::close);
          });
    }
  }

  private @Nullable PeerConnection takeIdle(GoUrl member) {
    Deque<PeerConnection> connections = idle.get(member.text());
    PeerConnection last = connections == null ? null : connections.pollLast();
    if (last == null || last.isIdleNoLongerThan(IDLE_NANOS)) {
      return last;
    }
    last.close();
    return null;
  }

  /// The answer is whole and so was the request: the connection may serve again.
  private void keep(GoUrl member, PeerConnection connection) {
    Deque<PeerConnection> connections = idle.computeIfAbsent(member.text(), none -> new ArrayDeque<>());
    if (closed || connections.size() >= IDLE_MAX) {
      connection.close();
      return;
    }
    connections.add(connection);
    loop.schedule(
        () -> {
          if (!connection.isIdleNoLongerThan(IDLE_NANOS - 1) && connections.remove(connection)) {
            connection.close();
          }
        },
        IDLE_NANOS,
        TimeUnit.NANOSECONDS);
  }

  /// One request from its dialling on. On the loop.
  private final class Call {
    private final PeerRequest request;
    private final Deadlines deadlines;
    private final AnswerReader reader;
    private @Nullable Future<?> dialDeadline;
    private @Nullable PeerConnection connection;
    /// What waits in the [HandshakeTurns].
    private Runnable handshake = () -> {};
    private boolean hasBegunHandshake;
    /// Dialling, one way or another.
    private boolean over;

    Call(PeerRequest request, Deadlines deadlines, AnswerReader reader) {
      this.request = request;
      this.deadlines = deadlines;
      this.reader = reader;
    }

    void begin() {
      GoUrl member = request.member();
      if (over) {
        return; // called off before it began
      }
      if (closed) {
        fail(new IOException(STOPPING));
      } else if (member.isSecure() && dialling.tls() == null) {
        fail(new IOException("no TLS is set up to reach " + member));
      } else {
        // behind a relay, an idle connection may lead to a process that has ended, and an upload is slow to notice
        PeerConnection kept = request.body() == null ? null : takeIdle(member);
        if (kept != null) {
          send(kept);
        } else {
          dialDeadline =
              loop.schedule(() -> fail(DialFailure.timeout(member)), deadlines.dialNanos(), TimeUnit.NANOSECONDS);
          dial(member);
        }
      }
    }

    private void dial(GoUrl member) {
      if (!member.isUnix()) {
        dialPort(member);
        return;
      }
      try {
        connect(List.of(UnixDomainSocketAddress.of(GoPath.of(member.address()))), null);
      } catch (ValueException e) {
        fail(new IOException("dial unix: " + e.getMessage(), e));
      }
    }

    private void dialPort(GoUrl member) {
      int port = member.port().matches("[0-9]{1,5}") ? Integer.parseInt(member.port()) : -1;
      HttpProxy proxy = HttpProxy.forHttp(System.getenv(), member.isSecure(), member.host(), port);
      String host = proxy == null ? member.host() : proxy.host();
      names.addressesOf(host).addListener(lookup -> found(lookup, host, proxy == null ? port : proxy.port(), proxy));
    }

    private void found(Future<? super InetAddress[]> lookup, String host, int port, @Nullable HttpProxy proxy) {
      if (!lookup.isSuccess()) {
        fail(DialFailure.through(proxy, DialFailure.noSuchHost(host, lookup.cause())));
        return;
      }
      try {
        connect(TcpDial.order((InetAddress[]) lookup.getNow(), port), proxy);
      } catch (IllegalArgumentException e) {
        fail(new IOException("dial tcp: address " + request.member().port() + ": invalid port", e));
      }
    }

    /// @param proxy whose addresses these are; null if they are the member's
    private void connect(List<? extends SocketAddress> addresses, @Nullable HttpProxy proxy) {
      if (over) {
        return;
      }
      if (closed) {
        fail(new IOException(STOPPING));
        return;
      }
      TcpDial.connect(loop, addresses, this::attempt)
          .addListener(
              done -> {
                if (!done.isSuccess()) {
                  fail(DialFailure.through(proxy, DialFailure.of(addresses.getFirst(), done.cause())));
                } else if (proxy == null) {
                  secure((Channel) done.getNow());
                } else {
                  route((Channel) done.getNow(), proxy);
                }
              });
    }

    private ChannelFuture attempt(SocketAddress address) {
      boolean isPort = address instanceof InetSocketAddress;
      long millis = TimeUnit.NANOSECONDS.toMillis(deadlines.dialNanos());
      return new Bootstrap()
          .group(loop)
          .channel(isPort ? NioSocketChannel.class : NioDomainSocketChannel.class)
          .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.clamp(millis, 1, Integer.MAX_VALUE))
          .option(ChannelOption.ALLOCATOR, EventLoops.allocatorOf(loop))
          .handler(new Wiring())
          .connect(address, isPort && dialling.from() != null ? new InetSocketAddress(dialling.from(), 0) : null);
    }

    private void route(Channel channel, HttpProxy proxy) {
      GoUrl member = request.member();
      Future<Channel> opening = ProxyRoute.open(channel, proxy, member.address(), member.isSecure());
      opening.addListener(
          done -> {
            if (done.isSuccess()) {
              secure(channel);
            } else {
              fail(DialFailure.through(proxy, new IOException(done.cause().getMessage(), done.cause())));
            }
          });
    }

    private void secure(Channel channel) {
      PeerConnection connected = channel.pipeline().get(PeerConnection.class);
      ClientTls tls = dialling.tls();
      if (over || tls == null || !request.member().isSecure()) {
        send(connected);
        return;
      }
      connection = connected;
      restartHandshakeDeadline();
      // A handshake that has not begun does not notice the end. One that has begun reports first, and knows the cause.
      Runnable lost =
          () -> {
            if (connection == connected) {
              fail(TlsFailure.of(new ClosedChannelException()));
            }
          };
      channel
          .closeFuture()
          .addListener(
              gone -> {
                if (!over) {
                  loop.execute(lost);
                }
              });
      handshake = () -> beginHandshake(tls, channel, connected);
      turns().add(handshake);
    }

    private HandshakeTurns turns() {
      return handshakeTurns.computeIfAbsent(request.member().text(), none -> new HandshakeTurns(loop));
    }

    /// The wait for a turn and the handshake itself may each take the whole time.
    private void restartHandshakeDeadline() {
      stopDialDeadline();
      long handshakeNanos = Math.min(HANDSHAKE_NANOS_MAX, deadlines.handshakeNanos());
      Runnable late = () -> fail(new IOException("net/http: TLS handshake timeout"));
      dialDeadline = loop.schedule(late, handshakeNanos, TimeUnit.NANOSECONDS);
    }

    private void beginHandshake(ClientTls tls, Channel channel, PeerConnection connected) {
      hasBegunHandshake = true;
      restartHandshakeDeadline();
      long begunNanos = System.nanoTime();
      tls.secure(channel, request.member().host())
          .addListener(
              shaken -> {
                if (shaken.isSuccess()) {
                  turns().succeeded(handshake, System.nanoTime() - begunNanos);
                  send(connected);
                } else if (!over && TlsFailure.isAboutKeyUsage(shaken.cause())) {
                  dialAgain();
                } else {
                  fail(TlsFailure.of(shaken.cause()));
                }
              });
    }

    /// The next handshake uses a library that accepts the member's certificate. A start would end at this failure, and
    /// so would each later start.
    private void dialAgain() {
      connection = null;
      turns().failed(handshake);
      restartHandshakeDeadline();
      dial(request.member());
    }

    private void send(PeerConnection to) {
      if (over) {
        to.close();
        return;
      }
      dialled();
      if (spareHandshakes.remove(this)) {
        to.beginIdle();
        keep(request.member(), to);
      } else {
        connection = to;
        to.exchange(request, deadlines, reader, () -> keep(request.member(), to));
      }
    }

    private void dialled() {
      over = true;
      stopDialDeadline();
    }

    private void stopDialDeadline() {
      if (dialDeadline != null) {
        dialDeadline.cancel(false);
      }
    }

    private void fail(IOException why) {
      if (!over) {
        end();
        turns().failed(handshake);
        if (!spareHandshakes.remove(this)) {
          reader.broken(why);
        }
      }
    }

    void cancel() {
      if (!over && hasBegunHandshake && spareHandshakes.size() < SPARE_HANDSHAKES_MAX) {
        spareHandshakes.add(this);
      } else if (!spareHandshakes.contains(this)) {
        end();
        turns().remove(handshake);
      }
    }

    private void end() {
      boolean wasDialling = !over;
      dialled();
      if (connection != null && wasDialling) {
        connection.close();
      } else if (connection != null) {
        connection.abandon(reader);
      }
    }
  }

  /// What a new connection consists of; TLS goes before that.
  private final class Wiring extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {
      open.add(channel);
      channel.closeFuture().addListener(gone -> open.remove(channel));
      channel.pipeline().addLast(new HttpClientCodec(DECODING, false, false), new PeerConnection(channel));
    }
  }
}
