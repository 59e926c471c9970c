package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.TestServer;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ProtocolsTest {
  private static final String WEAK = ".*(_RC4_|3DES|_NULL_|_anon_|EXPORT|MD5|^TLS_RSA_).*";

  private static Protocols of(String... flags) throws IOException {
    return Protocols.of(TestServer.parse(flags).security());
  }

  @Test
  void nothingWeakIsOffered() throws IOException {
    assertThat(of().suites()).isNotEmpty().noneMatch(suite -> suite.matches(WEAK));
  }

  @Test
  void norIfItIsNamed() throws IOException {
    String strong = "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256";
    assertThat(of("--cipher-suites=TLS_RSA_WITH_RC4_128_SHA," + strong).suites())
        .contains(strong)
        .noneMatch(suite -> suite.matches(WEAK));
  }

  @Test
  void withoutASuiteForTls12ThatVersionIsNotOffered() throws IOException {
    assertThat(of("--cipher-suites=TLS_AES_128_GCM_SHA256,TLS_RSA_WITH_RC4_128_SHA").versions())
        .containsExactly("TLSv1.3");
  }
}
