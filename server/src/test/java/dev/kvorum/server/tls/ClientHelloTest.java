package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.tls.ServerName;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Test;

class ClientHelloTest {
  @Test
  void theServerNameIsReadOnceItHasArrived() throws Exception {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    parameters.setServerNames(ServerName.of("shop_etcd_1."));
    client.setSSLParameters(parameters);
    ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);

    assertThat(ClientHello.serverName(Unpooled.wrappedBuffer(hello.flip()))).isEqualTo("shop_etcd_1");
    for (int length = 0; length < hello.limit(); length++) {
      assertThat(ClientHello.serverName(Unpooled.wrappedBuffer(hello.array(), 0, length))).isIn("", "shop_etcd_1");
    }
  }
}
