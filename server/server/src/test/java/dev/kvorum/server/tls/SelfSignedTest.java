package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.SubjectNames;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SelfSignedTest {
  @TempDir Path directory;

  @Test
  void aCertificateOfOurOwnIsWhatEtcdWouldHaveMade() throws Exception {
    SelfSigned files = SelfSigned.in(directory.resolve("fixtures/peer"), List.of("127.0.0.1", "a.example"), 2);
    Identity made =
        Identity.of(Files.readAllBytes(files.certificate()), Files.readAllBytes(files.key()));
    X509Certificate certificate = made.certificate();
    certificate.verify(certificate.getPublicKey());
    certificate.checkValidity();
    assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("O=etcd");
    assertThat(Duration.between(certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant()))
        .isEqualTo(Duration.ofDays(730));
    assertThat(certificate.getBasicConstraints()).isEqualTo(Integer.MAX_VALUE);
    assertThat(certificate.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
    assertThat(certificate.getKeyUsage()).containsExactly(true, false, true, false, false, false, true, false, false);
    assertThat(SubjectNames.of(certificate))
        .isEqualTo(new SubjectNames(List.of("127.0.0.1"), List.of("a.example")));
    assertThat(Files.getPosixFilePermissions(files.key())).isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void neitherAnEmptyHostNorThePathOfASocketBecomesAName() throws Exception {
    assertThat(SubjectNames.of(certificateFor("", "/run/etcd.sock", "::1", "named.sock")).hosts())
        .containsExactly("named.sock");
  }

  /// RFC 5280 forbids an empty list of names.
  @Test
  void aCertificateWithoutNamesHasNoExtensionForThem() throws Exception {
    assertThat(certificateFor("/run/etcd.sock").getExtensionValue("2.5.29.17")).isNull();
  }

  private X509Certificate certificateFor(String... hosts) throws Exception {
    SelfSigned files = SelfSigned.in(directory, List.of(hosts), 1);
    return Identity.of(Files.readAllBytes(files.certificate()), Files.readAllBytes(files.key())).certificate();
  }

  @Test
  void itIsMadeOnce() throws Exception {
    SelfSigned files = SelfSigned.in(directory, List.of("a"), 1);
    byte[] made = Files.readAllBytes(files.certificate());
    assertThat(SelfSigned.in(directory, List.of("b"), 1)).isEqualTo(files);
    assertThat(Files.readAllBytes(files.certificate())).isEqualTo(made);
  }
}
