package dev.kvorum.server.tls;

import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.MemoryHolder;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import javax.net.ssl.SSLEngine;

/// Netty's TLS handler, which also reports the buffer of records that it has not decrypted yet.
/// It takes over an engine whose handshake is complete.
final class MeasuredSslHandler extends SslHandler implements MemoryHolder {
  /// A whole batch of HTTP/2 frames is encrypted into one buffer, and not into one for each record.
  private static final int WRAP_BYTES = 128 << 10;

  /// An engine has no further steps to run, unless the client begins another handshake. Go refuses that renegotiation,
  /// which costs the server more than the client.
  MeasuredSslHandler(SSLEngine engine, Channel connection) {
    super(engine, step -> connection.eventLoop().execute(() -> Connections.cut(connection)));
    setHandshakeTimeoutMillis(0);
    setWrapDataSize(WRAP_BYTES);
    setCumulator(MERGE_CUMULATOR); // a composite would hold more than its capacity tells
  }

  @Override
  public long bufferedBytes() {
    return internalBuffer().capacity();
  }

  @Override
  public long waitingBytes() {
    return actualReadableBytes();
  }

  @Override
  public void compact() {
    MemoryHolder.compact(internalBuffer());
  }
}
