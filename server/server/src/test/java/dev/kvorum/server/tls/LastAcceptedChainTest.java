package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LastAcceptedChainTest {
  private final TestAuthority authority = new TestAuthority("authority");
  private final List<X509Certificate> chain = List.of(issue());
  private Instant now = Instant.ofEpochSecond(1_000);
  private boolean refuses;
  private final LastAcceptedChain rule = new LastAcceptedChain((shown, host) -> check(), () -> now);

  LastAcceptedChainTest() throws CertificateException {}

  private X509Certificate issue() throws CertificateException {
    byte[] der = authority.issue("client", "127.0.0.1").certificate();
    return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
  }

  private void check() throws CertificateException {
    if (refuses) {
      throw new CertificateException("refused");
    }
  }

  @BeforeEach
  void acceptOnce() throws CertificateException {
    rule.check(chain, null);
    refuses = true;
  }

  @Test
  void checksTheSameChainAgainOnlyInAnotherSecond() {
    now = now.plusMillis(999);
    assertThatNoException().isThrownBy(() -> rule.check(chain, null));
    now = now.plusMillis(1);
    assertThatThrownBy(() -> rule.check(chain, null)).hasMessage("refused");
  }

  @Test
  void checksEachOtherChainEachTime() throws Exception {
    X509Certificate sameName = issue();
    for (List<X509Certificate> other : List.of(List.of(sameName), List.of(chain.getFirst(), sameName))) {
      assertThatThrownBy(() -> rule.check(other, null)).hasMessage("refused");
      assertThatThrownBy(() -> rule.check(other, null)).hasMessage("refused");
    }
  }
}
