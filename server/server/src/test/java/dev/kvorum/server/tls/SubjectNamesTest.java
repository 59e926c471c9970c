package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.tls.Pem;
import dev.kvorum.api.tls.SubjectNames;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectNamesTest {
  private static SubjectNames of(String... hosts) throws Exception {
    byte[] file = Pem.encode(Pem.CERTIFICATE, new TestAuthority("a").issue("cn", hosts).certificate());
    return SubjectNames.of(Pem.certificates(Pem.blocksOf(file)).getFirst());
  }

  @ParameterizedTest(name = "{0} speaks for {1}: {2}")
  @CsvSource({
    "a.example, a.example, true",
    "a.example, A.Example., true",
    "a.example, b.example, false",
    "*.example, a.example, true",
    "*.example, a.b.example, false",
    "*.example, example, false",
    "127.0.0.1, 127.0.0.1, true",
    "127.0.0.1, 127.0.0.2, false",
    "127.0.0.1, localhost, false",
    "::1, 0:0:0:0:0:0:0:1, true",
    "a.example, cn, false"
  })
  void namesAreComparedAsInGo(String name, String host, boolean covered) throws Exception {
    assertThat(of(name).cover(host)).isEqualTo(covered);
  }

  @Test
  void aMismatchIsToldInTheWordsThatOperatorsSearchFor() throws Exception {
    assertThatThrownBy(() -> of("127.0.0.1", "a", "b").check("c"))
        .hasMessage("x509: certificate is valid for a, b, not c");
    assertThatThrownBy(() -> of("127.0.0.1").check("10.0.0.1"))
        .hasMessage("x509: certificate is valid for 127.0.0.1, not 10.0.0.1");
    assertThatThrownBy(() -> of("a").check("10.0.0.1"))
        .hasMessage("x509: cannot validate certificate for 10.0.0.1 because it doesn't contain any IP SANs");
    assertThatThrownBy(() -> of("127.0.0.1").check("c"))
        .hasMessage("x509: certificate is not valid for any names, but wanted to match c");
  }

  @Test
  void aCertificateWithoutNamesSpeaksForNobody() throws Exception {
    assertThat(of()).isEqualTo(new SubjectNames(List.of(), List.of()));
  }
}
