package dev.kvorum.server.tls;

import dev.kvorum.server.net.MemoryHolder;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/// Netty's TLS handler, which also reports the buffer that holds an incomplete record.
final class MeasuredSslHandler extends SslHandler implements MemoryHolder {
  MeasuredSslHandler(SSLEngine engine, Executor handshakeSteps) {
    super(engine, handshakeSteps);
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
