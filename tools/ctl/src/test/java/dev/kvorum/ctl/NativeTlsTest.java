package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// The Go tests in `interop/go/launch/tls_test.go` make the handshakes.
class NativeTlsTest {
  @Test
  void theJdkKeepsKeysAndServerNamesThatConscryptWouldOmit() {
    assertThat(NativeTls.supports(null, null)).isTrue();
    assertThat(NativeTls.supports("EC", "etcd.example")).isTrue();
    assertThat(NativeTls.supports("RSA", "localhost")).isTrue();
    assertThat(NativeTls.supports("EC", "etcd")).isFalse();
    assertThat(NativeTls.supports("EdDSA", null)).isFalse();
    assertThat(NativeTls.supports("RSASSA-PSS", null)).isFalse();
  }
}
