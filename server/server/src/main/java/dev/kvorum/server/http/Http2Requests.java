package dev.kvorum.server.http;

import dev.kvorum.server.http2.HeaderFields;
import dev.kvorum.server.http2.Http2Connection;
import dev.kvorum.server.http2.Http2Stream;
import dev.kvorum.server.http2.StreamHandler;
import dev.kvorum.server.http2.StreamListener;
import dev.kvorum.server.net.MemoryHolder;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http2.Http2Error;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Passes the plain HTTP requests of one HTTP/2 connection to an [HttpHandler].
final class Http2Requests implements StreamHandler, MemoryHolder {
  /// A handler may go on working after its request was reset, so the rate of resets is limited (CVE-2023-44487).
  /// The gateway is exempt, as gRPC is: a client ends every watch with a reset, and the memory budget limits the calls.
  private static final int RESETS_PER_PERIOD_MAX = 200;

  private static final long RESET_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final HttpFront front;
  private final Http2Connection connection;
  private @Nullable RequestCharge exempt;
  private int openRequests;
  private int resets;
  private long periodStartNanos;

  Http2Requests(HttpFront front, Http2Connection connection) {
    this.front = front;
    this.connection = connection;
  }

  @Override
  public StreamListener open(Http2Stream stream, HeaderFields headers) {
    connection.liftPingRules();
    HttpRequest request;
    try {
      request = toRequest(headers);
    } catch (IllegalArgumentException malformed) {
      stream.reset(Http2Error.PROTOCOL_ERROR);
      return StreamListener.NONE;
    }
    RequestCharge charge = new RequestCharge(front.memory(), openRequests == 0);
    if (!charge.addRequest(headers.sizeBytes())) {
      stream.reset(Http2Error.REFUSED_STREAM);
      return StreamListener.NONE;
    }
    exempt = openRequests == 0 ? charge : exempt;
    openRequests++;
    Http2Exchange exchange = new Http2Exchange(connection, stream, request, charge, front.deadlines());
    exchange.whenOver(() -> closed(stream, exchange, charge));
    exchange.start(front.handler());
    return exchange;
  }

  @Override
  public long bufferedBytes() {
    return exempt == null ? 0 : Math.min(exempt.responseBytes(), RESPONSE_BYTES_MAX);
  }

  /// The connection counts the data that waits in its streams.
  @Override
  public long waitingBytes() {
    return 0;
  }

  private static HttpRequest toRequest(HeaderFields headers) {
    HttpRequest request =
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.valueOf(headers.method()), headers.path());
    headers.forEach(request.headers()::add);
    String authority = headers.authority();
    request.headers().set(HttpHeaderNames.HOST, authority == null ? "" : authority);
    return request;
  }

  private void closed(Http2Stream stream, Http2Exchange exchange, RequestCharge charge) {
    openRequests--;
    charge.release();
    if (stream.wasResetByClient() && !stream.isResponseComplete() && !exchange.hasBodyReader()) {
      countReset();
    }
  }

  private void countReset() {
    long now = connection.channel().eventLoop().ticker().nanoTime();
    if (resets == 0 || now - periodStartNanos > RESET_PERIOD_NANOS) {
      periodStartNanos = now;
      resets = 0;
    }
    if (++resets > RESETS_PER_PERIOD_MAX) {
      connection.fail(Http2Error.ENHANCE_YOUR_CALM, "too many reset streams");
    }
  }
}
