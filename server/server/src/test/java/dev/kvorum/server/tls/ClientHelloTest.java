package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.StandardConstants;
import org.junit.jupiter.api.Test;

class ClientHelloTest {
  @Test
  void theServerNameIsReadOnceItHasArrived() throws Exception {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    SSLParameters parameters = client.getSSLParameters();
    byte[] name = "shop_etcd_1".getBytes(StandardCharsets.US_ASCII);
    parameters.setServerNames(List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, name) {}));
    client.setSSLParameters(parameters);
    ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);

    assertThat(ClientHello.serverName(Unpooled.wrappedBuffer(hello.flip()))).isEqualTo("shop_etcd_1");
    for (int length = 0; length < hello.limit(); length++) {
      assertThat(ClientHello.serverName(Unpooled.wrappedBuffer(hello.array(), 0, length))).isIn("", "shop_etcd_1");
    }
  }
}
