package dev.kvorum.proxy;

import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.net.Connections;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One HTTP/2 connection to a member. Owned by its event loop; any thread may use a [Stream].
///
/// The connection's window is refilled at once, so a stream that is not read stops no other stream. Data is passed on
/// frame by frame. grpc-java's client would collect each message in direct memory first, however large it is.
final class UpstreamConnection extends Http2EventAdapter {
  /// The window with which a stream starts.
  static final int STREAM_WINDOW_BYTES = 64 * 1024;

  /// The connection's window, and the largest useful window of a stream.
  static final int WINDOW_BYTES_MAX = 16 << 20;

  /// The reason of a member that closes the connection because of its pings.
  static final String TOO_MANY_PINGS = "too_many_pings";

  private static final String RESET = "the member has reset the call: ";

  /// The description of a call that is safe to repeat, because the member has refused its stream.
  static final String REFUSED = RESET + Http2Error.REFUSED_STREAM;

  private static final int HEADER_BYTES_MAX = 1 << 20;
  private static final long HANDSHAKE_SECONDS = 20;

  private final Channel channel;
  private final UpstreamDialer member;
  private final Consumer<UpstreamConnection> whenReady;
  private final Consumer<String> whenEnded;
  private final Http2Connection state = new DefaultHttp2Connection(false);
  private final Http2ConnectionHandler http2;
  private final Map<Integer, Stream> streams = new HashMap<>();
  /// Null before the start, and after the member's settings have arrived.
  private @Nullable Future<?> handshake;
  private String lossReason = "the connection was closed";
  private boolean takesCalls = true;
  private boolean closesWhenIdle;
  private boolean isFlushDue;

  /// Gets the response of a stream, on the connection's loop.
  interface Receiver {
    /// The member sends more only after [Stream#consumed].
    void onData(byte[] data);

    void onEnd(Status status);
  }

  /// @param whenEnded told once why the connection takes no more calls
  UpstreamConnection(
      Channel channel, UpstreamDialer member, Consumer<UpstreamConnection> whenReady, Consumer<String> whenEnded) {
    this.channel = channel;
    this.member = member;
    this.whenReady = whenReady;
    this.whenEnded = whenEnded;
    float updateRatio = DefaultHttp2LocalFlowController.DEFAULT_WINDOW_UPDATE_RATIO;
    state.local().flowController(new DefaultHttp2LocalFlowController(state, updateRatio, true));
    state.remote().flowController(new DefaultHttp2RemoteFlowController(state, new UniformStreamByteDistributor(state)));
    this.http2 =
        new Http2ConnectionHandlerBuilder()
            .connection(state)
            .frameListener(this)
            .encoderEnforceMaxConcurrentStreams(true)
            .decoderEnforceMaxRstFramesPerWindow(0, 0) // with a given connection, the default is a server's limit
            .encoderEnforceMaxRstFramesPerWindow(0, 0) // each late frame for a cancelled call costs a reset
            .initialSettings(
                new Http2Settings()
                    .pushEnabled(false)
                    .initialWindowSize(STREAM_WINDOW_BYTES)
                    .maxHeaderListSize(HEADER_BYTES_MAX))
            .build();
  }

  UpstreamDialer member() {
    return member;
  }

  /// @param pingNanos 0 for no pings
  void start(ProxyConfig config, long pingNanos) {
    handshake = channel.eventLoop().schedule(() -> fail("no answer in time"), HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    state.addListener(this);
    if (pingNanos > 0) {
      channel.pipeline().addLast(new UpstreamKeepAlive(http2, config, pingNanos));
    }
    channel.pipeline().addLast(http2, new Failures());
    channel.closeFuture().addListener(_ -> channel.eventLoop().execute(this::closed)); // after the cause is reported
    channel.flush();
  }

  /// Any thread.
  Stream open(Http2Headers headers, Receiver receiver) {
    Stream stream = new Stream(receiver);
    submit(() -> stream.begin(headers));
    return stream;
  }

  /// Takes no more calls, and closes after the last one.
  void closeWhenIdle() {
    closesWhenIdle = true;
    stopTakingCalls();
    flushLater();
  }

  private void stopTakingCalls() {
    if (takesCalls) {
      takesCalls = false;
      whenEnded.accept(lossReason);
    }
  }

  private void fail(String why) {
    lossReason = why;
    Connections.cut(channel);
  }

  private void closed() {
    if (handshake != null) {
      handshake.cancel(false);
    }
    stopTakingCalls();
    List.copyOf(streams.values()).forEach(stream -> stream.end(lost()));
  }

  /// Go's client repeats a write only for two other texts, and Kvorum's client reports an unknown outcome.
  private Status lost() {
    return Status.UNAVAILABLE.withDescription("the proxy has lost its connection to the member: " + lossReason);
  }

  @FunctionalInterface
  private interface Output {
    void write() throws Http2Exception;
  }

  /// Writes on the loop. The outputs of one turn of the loop share a flush.
  private void submit(Output output) {
    channel.eventLoop().execute(() -> write(output));
  }

  private void write(Output output) {
    try {
      output.write();
    } catch (Http2Exception e) {
      fail(String.valueOf(e.getMessage()));
    }
    flushLater();
  }

  private void flushLater() {
    if (!isFlushDue) {
      isFlushDue = true;
      channel.eventLoop().execute(this::flush);
    }
  }

  private void flush() {
    isFlushDue = false;
    channel.flush();
    if (closesWhenIdle && streams.isEmpty()) {
      Connections.cut(channel);
    }
  }

  private ChannelHandlerContext context() {
    return channel.pipeline().context(http2);
  }

  // ---- Frames from the member ----

  @Override
  public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
    if (handshake != null) {
      handshake.cancel(false);
      handshake = null;
      state.local().flowController().incrementWindowSize(state.connectionStream(), WINDOW_BYTES_MAX);
      whenReady.accept(this);
    }
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context, int id, Http2Headers headers, int dependency, short weight, boolean exclusive,
      int padding, boolean isLast) {
    if (isLast || (headers.status() != null && !"200".contentEquals(headers.status()))) {
      end(id, UpstreamHeaders.status(headers));
    }
  }

  @Override
  public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast) {
    Stream stream = streams.get(id);
    if (stream == null) {
      return data.readableBytes() + padding;
    }
    if (data.isReadable()) {
      stream.receiver.onData(ByteBufUtil.getBytes(data));
    }
    if (isLast) {
      stream.end(Status.INTERNAL.withDescription("the member has ended the call without a status"));
    }
    return padding;
  }

  @Override
  public void onRstStreamRead(ChannelHandlerContext context, int id, long code) {
    Status status = code == Http2Error.CANCEL.code() ? Status.CANCELLED : Status.UNAVAILABLE;
    end(id, status.withDescription(RESET + Http2Error.valueOf(code)));
  }

  @Override
  public void onGoAwayReceived(int lastId, long code, ByteBuf reason) {
    noteReason(code, reason);
    closeWhenIdle();
  }

  @Override
  public void onGoAwaySent(int lastId, long code, ByteBuf reason) {
    noteReason(code, reason);
  }

  private void noteReason(long code, ByteBuf reason) {
    if (code != Http2Error.NO_ERROR.code()) {
      lossReason = reason.toString(StandardCharsets.UTF_8);
    }
  }

  @Override
  public void onStreamClosed(Http2Stream stream) {
    if (channel.isOpen()) {
      end(stream.id(), lost());
      flushLater(); // the encoder now starts a stream that has waited for the member's limit, and does not flush
    }
  }

  private void end(int id, Status status) {
    Stream stream = streams.get(id);
    if (stream != null) {
      stream.end(status);
    }
  }

  private final class Failures extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      fail(String.valueOf(cause.getMessage()));
    }
  }

  /// One call. After its end, its methods do nothing.
  final class Stream {
    private final Receiver receiver;
    private volatile boolean isCancelled;
    private int id;
    private ChannelFuture lastWrite = channel.newSucceededFuture();

    private Stream(Receiver receiver) {
      this.receiver = receiver;
    }

    /// A call that was cancelled while it waited for this loop is not sent. Under a flood of impatient clients, the
    /// loop would otherwise fall further and further behind, and all other clients with it.
    private void begin(Http2Headers headers) {
      if (isCancelled) {
        return;
      }
      id = state.local().incrementAndGetNextStreamId();
      if (id < 0 || id > Integer.MAX_VALUE / 2) { // early, because calls may be on their way to this connection
        closeWhenIdle();
      }
      streams.put(id, this);
      if (!channel.isOpen()) {
        end(lost());
        return;
      }
      http2.encoder()
          .writeHeaders(context(), id, headers, 0, false, channel.newPromise())
          .addListener(
              written -> {
                if (!written.isSuccess()) {
                  end(Status.UNAVAILABLE.withDescription("cannot call the member: " + written.cause().getMessage()));
                }
              });
    }

    /// @param data must not be pooled, because it is not released if the stream has ended
    void send(ByteBuf data, boolean isLast) {
      submitIfOpen(
          () -> lastWrite = http2.encoder().writeData(context(), id, data, 0, isLast, channel.newPromise()));
    }

    void whenSent(Runnable then) {
      submitIfOpen(() -> lastWrite.addListener(_ -> then.run()));
    }

    /// Returns window to the member.
    void consumed(int bytes) {
      submitIfOpen(() -> state.local().flowController().consumeBytes(state.stream(id), bytes));
    }

    /// Only after the stream has received data.
    void widenWindow(int bytes) {
      submitIfOpen(() -> state.local().flowController().incrementWindowSize(state.stream(id), bytes));
    }

    void cancel() {
      isCancelled = true;
      submit(() -> end(Status.CANCELLED));
    }

    private void submitIfOpen(Output output) {
      submit(
          () -> {
            if (streams.containsKey(id) && channel.isOpen()) {
              output.write();
            }
          });
    }

    private void end(Status status) {
      if (streams.remove(id) != null) {
        receiver.onEnd(status);
        submit(this::resetIfOpen);
      }
    }

    /// A stream with a higher ID than all created ones waits for the member's limit of concurrent streams.
    private void resetIfOpen() {
      if (channel.isOpen() && (state.stream(id) != null || id > state.local().lastStreamCreated())) {
        http2.encoder().writeRstStream(context(), id, Http2Error.CANCEL.code(), channel.newPromise());
      }
    }
  }
}
