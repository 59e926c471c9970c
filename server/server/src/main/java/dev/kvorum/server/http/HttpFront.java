package dev.kvorum.server.http;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.http2.Http2Connection;
import dev.kvorum.server.http2.StreamHandler;
import dev.kvorum.server.net.ConnectionMemory;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import java.util.List;

/// Serves HTTP/1.1 and HTTP/2 on a connection with the same handler.
///
/// @param memory to which request headers are charged
public record HttpFront(HttpHandler handler, MemoryBudget memory, HttpDeadlines deadlines) {
  /// The request's first line and its headers, each; as etcd.
  private static final int HEAD_BYTES_MAX = 1 << 20;

  /// How much of a body is handed on at once: what one read of a socket brings.
  private static final int PIECE_BYTES_MAX = 64 * 1024;

  /// People type requests into `nc`: a line may end without a carriage return.
  private static final HttpDecoderConfig DECODING =
      new HttpDecoderConfig()
          .setMaxInitialLineLength(HEAD_BYTES_MAX)
          .setMaxHeaderSize(HEAD_BYTES_MAX)
          .setMaxChunkSize(PIECE_BYTES_MAX)
          .setAllowDuplicateContentLengths(true)
          .setStrictLineParsing(false);

  /// Makes `pipeline` serve HTTP/1.1.
  public void addTo(ChannelPipeline pipeline) {
    HeaderCharge charge = new HeaderCharge(memory, 2 * HEAD_BYTES_MAX);
    PacedWrites output = new PacedWrites(pipeline.channel());
    HttpConnection connection = new HttpConnection(pipeline.channel(), handler, deadlines, charge::reads);
    List.of(charge, output, connection).forEach(holder -> ConnectionMemory.add(pipeline.channel(), holder));
    pipeline.addLast(charge, output, new HttpServerCodec(DECODING), connection);
  }

  /// Returns the handler of the plain HTTP requests of an HTTP/2 connection.
  public StreamHandler http2Requests(Http2Connection connection) {
    Http2Requests requests = new Http2Requests(this, connection);
    ConnectionMemory.add(connection.channel(), requests);
    return requests;
  }
}
