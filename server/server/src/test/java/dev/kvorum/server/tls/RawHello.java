package dev.kvorum.server.tls;

import java.nio.ByteBuffer;
import java.util.Arrays;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/// What a TLS client says first.
public final class RawHello {
  private RawHello() {}

  public static byte[] bytes() throws Exception {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer said = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), said);
    return Arrays.copyOf(said.array(), said.position());
  }
}
