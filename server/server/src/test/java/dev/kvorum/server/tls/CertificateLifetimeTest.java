package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.doctor.CertificateRules;
import dev.kvorum.server.config.ServerConfig.Tls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `doctor` says about a member's certificate file on each of 90 days. Handshakes read the system's clock, so
/// they are not part of this test.
class CertificateLifetimeTest {
  private static final Instant START = Instant.parse("2031-12-15T00:00:00Z");

  @Test
  void aCertificateIsReportedInItsLastFifthUntilItsFileIsReplaced(@TempDir Path directory) throws IOException {
    Path certificate = directory.resolve("cert.pem");
    Path key = directory.resolve("key.pem");
    TestAuthority authority = new TestAuthority("ca");
    authority.issue("member", day(0), day(90)).write(certificate, key);
    Tls tls = new Tls(certificate.toString(), key.toString(), "", "", "", "", false, false, List.of(), List.of());
    TlsFiles files = TlsFiles.read(tls);

    assertThat(severities(files, tls, 0, 71)).containsOnly("none");
    assertThat(severities(files, tls, 72, 85)).containsOnly("warning");
    assertThat(severities(files, tls, 86, 100)).containsOnly("critical");

    authority.issue("member", day(86), day(86 + 90)).write(certificate, key);

    assertThat(severities(files, tls, 86, 86 + 71)).containsOnly("none");
  }

  private static Instant day(int number) {
    return START.plus(Duration.ofDays(number));
  }

  private static List<String> severities(TlsFiles files, Tls tls, int firstDay, int lastDay) {
    return IntStream.rangeClosed(firstDay, lastDay)
        .mapToObj(number -> day(number).toEpochMilli())
        .map(millis -> CertificateRules.check(files.certificates(tls, "", "").getFirst(), null, millis))
        .map(found -> found.map(finding -> finding.isCritical() ? "critical" : "warning").orElse("none"))
        .toList();
  }
}
