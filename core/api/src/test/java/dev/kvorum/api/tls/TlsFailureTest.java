package dev.kvorum.api.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.GeneralSecurityException;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class TlsFailureTest {
  @Test
  void anUnknownFailureNamesItsCausesOnce() {
    Throwable cause = new RuntimeException(new GeneralSecurityException("the reason"));
    assertThat(TlsFailure.textOf(new SSLException("Unexpected exception", cause)))
        .isEqualTo("tls: Unexpected exception: java.security.GeneralSecurityException: the reason");
  }

  @Test
  void aFailureWithoutAMessageNamesItsClass() {
    assertThat(TlsFailure.textOf(new IllegalStateException())).isEqualTo("java.lang.IllegalStateException");
  }
}
