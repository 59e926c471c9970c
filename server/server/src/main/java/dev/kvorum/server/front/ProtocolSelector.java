package dev.kvorum.server.front;

import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.IdleTimeout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Chooses HTTP/2 if a connection starts with its preface, and HTTP/1.1 otherwise. Then it leaves the pipeline.
final class ProtocolSelector extends ByteToMessageDecoder {
  /// etcd's limit for the headers of an HTTP request. Before the first byte, there is none.
  private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final Consumer<ChannelPipeline> http1;
  private final Consumer<ChannelPipeline> http2;
  private final IdleTimeout timeout;

  /// @param http1 adds the handlers that read the connection from its first byte
  /// @param http2 adds the handlers that read what follows the preface
  ProtocolSelector(Channel channel, Consumer<ChannelPipeline> http1, Consumer<ChannelPipeline> http2) {
    this.http1 = http1;
    this.http2 = http2;
    this.timeout = new IdleTimeout(channel.eventLoop(), SILENCE_NANOS, () -> Connections.cut(channel));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
    int count = Math.min(in.readableBytes(), preface.readableBytes());
    if (!ByteBufUtil.equals(in, in.readerIndex(), preface, 0, count)) {
      if (cannotBeHttp1(context.pipeline(), in)) {
        in.skipBytes(in.readableBytes());
        context.close();
      } else {
        http1.accept(context.pipeline());
        context.pipeline().remove(this);
      }
    } else if (count == preface.readableBytes()) {
      in.skipBytes(count);
      http2.accept(context.pipeline());
      context.pipeline().remove(this);
    } else {
      timeout.begin();
    }
  }

  /// Such a connection is closed without a response, as in etcd. With TLS, ALPN decides. Without TLS, the first line
  /// decides, if it has arrived completely.
  private static boolean cannotBeHttp1(ChannelPipeline pipeline, ByteBuf in) {
    SslHandler tls = pipeline.get(SslHandler.class);
    if (tls != null) {
      return ApplicationProtocolNames.HTTP_2.equals(tls.applicationProtocol());
    }
    int lineBytes = Math.max(0, in.bytesBefore((byte) '\n'));
    String line = in.toString(in.readerIndex(), lineBytes, StandardCharsets.ISO_8859_1);
    return !line.isBlank() && !line.contains("HTTP/");
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    timeout.stop();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    context.close(); // the connection is lost, or its TLS is broken
  }
}
