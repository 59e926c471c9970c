package dev.kvorum.server.http2;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;

/// Netty's HPACK decoder, with [HeaderFields] as its output.
///
/// Netty's own validation is off, because its frame reader cannot continue after a header block that was rejected.
final class HeadersDecoder extends DefaultHttp2HeadersDecoder {
  private HeaderFields decoded = new HeaderFields();

  /// Stays empty, and serves every header block. The decoder calls nothing but `add` and `size`.
  private final Http2Headers sink =
      new DefaultHttp2Headers(false) {
        @Override
        public Http2Headers add(CharSequence name, CharSequence value) {
          // An entry of the HPACK table caches its string, so a repeated field allocates nothing.
          decoded.add(name.toString(), value.toString());
          return this;
        }
      };

  HeadersDecoder() {
    super(false, Http2Options.HEADER_BYTES_MAX);
  }

  /// Returns the block that was decoded last. Call it once for each block.
  HeaderFields take() {
    HeaderFields headers = decoded;
    decoded = new HeaderFields();
    return headers;
  }

  @Override
  protected Http2Headers newHeaders() {
    return sink;
  }

  @Override
  public Http2Headers decodeHeaders(int streamId, ByteBuf block) throws Http2Exception {
    try {
      return super.decodeHeaders(streamId, block);
    } catch (Http2Exception.StreamException tooLarge) {
      throw new Http2Exception(Http2Error.PROTOCOL_ERROR, tooLarge.getMessage(), tooLarge);
    }
  }
}
