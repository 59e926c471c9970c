package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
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

  @Test
  void aSettingOfTheJdksTlsTurnsConscryptOff() {
    Properties properties = new Properties();
    assertThat(NativeTls.isEnabled(properties)).isFalse();
    properties.setProperty("kvorum.tls.native", "true");
    assertThat(NativeTls.isEnabled(properties)).isTrue();
    for (String name : new String[] {"jdk.tls.client.cipherSuites", "javax.net.debug", "java.security.properties"}) {
      Properties more = new Properties(properties);
      more.setProperty(name, "anything");
      assertThat(NativeTls.isEnabled(more)).as(name).isFalse();
    }
  }
}
