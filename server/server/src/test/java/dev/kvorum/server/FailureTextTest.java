package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.BindException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class FailureTextTest {
  @Test
  void anIpv6AddressHasTheShortFormOfEtcdsMessages() {
    BindException inUse = new BindException("Address already in use");
    assertThat(FailureText.cannotListen(new InetSocketAddress("::1", 2380), inUse))
        .hasMessage("listen tcp [::1]:2380: bind: address already in use");
  }
}
