package dev.kvorum.server.front;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.node.call.Call;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.node.call.CallLoop;
import dev.kvorum.server.http2.HeaderFields;
import dev.kvorum.server.http2.Http2Stream;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Drainable;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2Error;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [Call] on an HTTP/2 stream. The transport may end the call by itself, so output after the end is ignored.
public final class GrpcCall implements Call {
  public static final long NO_TIMEOUT = Long.MAX_VALUE;

  private final GrpcClient client;
  private final Http2Stream stream;
  private final HeaderFields headers;
  private final String method;
  private final long timeoutNanos;
  private final CallAccount account;
  /// The number of messages that the handler has asked for and not received.
  private long demand;
  /// The bytes of the started message that have not been sent.
  private int missingBytes;
  private boolean headersSent;
  private boolean ended;

  GrpcCall(GrpcClient client, Http2Stream stream, HeaderFields headers, long timeoutNanos, CallAccount account) {
    this.client = client;
    this.stream = stream;
    this.headers = headers;
    this.method = headers.path().substring(1);
    this.timeoutNanos = timeoutNanos;
    this.account = account;
  }

  /// All request headers, for a proxy that passes them on.
  public HeaderFields headers() {
    return headers;
  }

  /// The time that the client has allowed for the call, or [#NO_TIMEOUT].
  public long timeoutNanos() {
    return timeoutNanos;
  }

  @Override
  public String method() {
    return method;
  }

  @Override
  public @Nullable String metadata(String name) {
    return headers.get(name);
  }

  @Override
  public String remoteAddress() {
    return client.address();
  }

  @Override
  public @Nullable String certificateName() {
    return client.certificate().name();
  }

  @Override
  public List<String> certificateUris() {
    return client.certificate().uris();
  }

  @Override
  public CallLoop loop() {
    return client.loop();
  }

  @Override
  public CallAccount account() {
    return account;
  }

  @Override
  public void request(int count) {
    demand += count;
    stream.resumeReading();
  }

  @Override
  public void sendHeaders() {
    if (!headersSent) {
      headersSent = true;
      stream.sendHeaders(GrpcHeaders.RESPONSE);
    }
  }

  @Override
  public void send(Encoded message) {
    sendHeaders();
    stream.sendData(prefix(message.size()), message);
  }

  @Override
  public void startMessage(int size) {
    sendHeaders();
    missingBytes = size;
    stream.sendData(prefix(size), Encoded.EMPTY);
  }

  @Override
  public void sendChunk(Encoded chunk) {
    missingBytes -= chunk.size();
    stream.sendData(chunk);
  }

  private static byte[] prefix(int size) {
    return new byte[] {0, (byte) (size >>> 24), (byte) (size >>> 16), (byte) (size >>> 8), (byte) size};
  }

  @Override
  public boolean acceptsByteChunks() {
    return true;
  }

  @Override
  public void keepQueueShort() {
    stream.keepQueueShort();
  }

  @Override
  public boolean isReady() {
    return stream.isWritable();
  }

  @Override
  public void close(GrpcCode code, String text) {
    if (missingBytes != 0) {
      abort(code, text);
    } else if (!ended) {
      ended = true;
      stream.sendTrailers(headersSent ? GrpcHeaders.trailers(code, text) : GrpcHeaders.trailersOnly(200, code, text));
    }
  }

  @Override
  public void closeForRepeat(GrpcCode code, String text) {
    if (headersSent) {
      close(code, text);
    } else {
      ended = true;
      stream.reset(Http2Error.REFUSED_STREAM);
    }
  }

  /// A reset cannot carry the status, so the client sees `CANCELLED`. Only `REFUSED_STREAM` gives it `UNAVAILABLE`.
  /// That code also lets it repeat the call, which is safe for a range.
  @Override
  public void abort(GrpcCode code, String text) {
    ended = true;
    boolean mayRepeat = code == GrpcCode.UNAVAILABLE && method().equals("etcdserverpb.KV/Range");
    stream.reset(mayRepeat ? Http2Error.REFUSED_STREAM : Http2Error.CANCEL);
  }

  @Override
  public void drainConnection() {
    Drainable.tryDrain(client.channel());
  }

  @Override
  public void closeConnection() {
    Connections.cut(client.channel());
  }

  // ---- For GrpcReceiver ----

  boolean hasEnded() {
    return ended || stream.isClosed();
  }

  boolean wantsMessage() {
    return demand > 0 && !hasEnded();
  }

  void expect(long requestBytes) {
    stream.expect(requestBytes);
  }

  Channel channel() {
    return client.channel();
  }

  void countMessage() {
    demand--;
  }
}
