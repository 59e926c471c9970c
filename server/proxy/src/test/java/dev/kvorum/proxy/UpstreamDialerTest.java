package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.net.HttpProxy;
import dev.kvorum.server.net.Endpoint;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UpstreamDialerTest {
  @Test
  void theSchemeOfAnHttpProxyIsIgnored() {
    Map<String, String> variables = Map.of("HTTPS_PROXY", "https://user:secret@proxy.test:3128");

    assertThat(UpstreamDialer.proxyTo(new Endpoint("member.test", 2379), variables))
        .isEqualTo(new HttpProxy("http", "proxy.test", 3128, "user", "secret"));
  }
}
