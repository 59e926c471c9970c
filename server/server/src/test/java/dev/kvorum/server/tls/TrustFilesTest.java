package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Pem;
import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.api.tls.SubjectNames;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where trusted roots come from, and which hosts a certificate then covers.
class TrustFilesTest {
  @TempDir Path directory;

  private final TestAuthority authority = new TestAuthority("authority");

  private static List<X509Certificate> clientOf(TestAuthority issuer) throws IOException {
    return Pem.certificates(List.of(new Pem(Pem.CERTIFICATE, false, issuer.issue("client").certificate())));
  }

  @Test
  void theSystemTrustsItsBundleAndItsDirectoriesDespiteDamage() throws Exception {
    TestAuthority other = new TestAuthority("other");
    String good = Files.readString(authority.write(directory.resolve("ca")));
    String damaged = "-----BEGIN CERTIFICATE-----\n!\n-----END CERTIFICATE-----\n";
    Path bundle = Files.writeString(directory.resolve("bundle"), damaged + damaged.replace("!", "AAAA") + good);
    Path roots = Files.createDirectory(directory.resolve("roots"));
    other.write(roots.resolve("any name"));
    Authorities system =
        Authorities.ofSystem(
            Map.of("SSL_CERT_FILE", bundle.toString(), "SSL_CERT_DIR", directory.resolve("none") + ":" + roots));
    system.checkClient(clientOf(authority));
    system.checkClient(clientOf(other));
    assertThatThrownBy(() -> system.checkClient(clientOf(new TestAuthority("other"))))
        .hasMessageContaining("certificate signed by unknown authority (possibly because of");
  }

  @Test
  void aCaFileMayHaveTheOtherLabelsOfOpenSsl() throws Exception {
    String pem = Files.readString(authority.write(directory.resolve("ca")));
    for (String label : List.of("TRUSTED CERTIFICATE", "X509 CERTIFICATE")) {
      Path file = Files.writeString(directory.resolve(label), pem.replace(Pem.CERTIFICATE, label));
      assertThat(Authorities.of(Files.readAllBytes(file)).certificates()).hasSize(1);
    }
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aPipeIsReadOnceAndStaysTrusted() throws Exception {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    byte[] content = Files.readAllBytes(authority.write(directory.resolve("ca")));
    Thread.ofPlatform().daemon().start(new FutureTask<>(() -> Files.write(pipe, content)));
    TlsFiles.authorities(pipe.toString()).get().checkClient(clientOf(authority));
    TlsFiles.authorities(pipe.toString()).get().checkClient(clientOf(authority));
  }

  @Test
  void aDirectoryIsNamedAsOne() {
    assertThatIOException().isThrownBy(() -> PemFiles.read(directory)).withMessageEndingWith(": is a directory");
  }

  @Test
  void aHugeFileIsNotRead() throws IOException {
    Path file = directory.resolve("huge");
    try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength((64 << 20) + 1);
    }
    assertThatIOException().isThrownBy(() -> PemFiles.read(file)).withMessageEndingWith(": larger than 64 MiB");
  }

  @ParameterizedTest(name = "{0} covers {1}: {2}")
  @CsvSource({
    "shop_etcd_1, shop_etcd_1, true",
    "*.a.test, my_host.a.test., true",
    "a.test., a.test, false",
    "a.test, a.test.., false",
    "*.a.test, .a.test, false",
    "*.a.test, x y.a.test, false",
    "*, a, false",
    "a*.test, ab.test, false",
    "k.test, \u212a.test, false",
    "'', '', false"
  })
  void unusualNamesAreComparedAsInGo(String name, String host, boolean covered) {
    assertThat(new SubjectNames(List.of(), List.of(name)).cover(host)).isEqualTo(covered);
  }
}
