package dev.kvorum.api.doctor;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Certificates that expire soon. The limits shrink with the lifetime, because tools renew short-lived certificates.
public final class CertificateRules {
  private static final long DAY_MILLIS = 86_400_000;

  private CertificateRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    for (ExaminedMember member : cluster.answering()) {
      for (Certificate certificate : member.facts().certificates()) {
        check(certificate, member, cluster.nowMillis()).ifPresent(findings::add);
      }
    }
  }

  /// @param member null for a file of `etcdctl`
  public static Optional<Finding> check(Certificate certificate, @Nullable ExaminedMember member, long nowMillis) {
    long lifetime = certificate.notAfterMillis() - certificate.notBeforeMillis();
    long left = certificate.notAfterMillis() - nowMillis;
    if (left > Math.min(30 * DAY_MILLIS, lifetime / 5)) {
      return Optional.empty();
    }
    String time = Figures.time(Math.abs(left) / 1_000);
    return Optional.of(
        new Finding(
            Problem.CERTIFICATE_EXPIRY,
            left <= Math.min(7 * DAY_MILLIS, lifetime / 20),
            member == null ? 0 : member.id(),
            "The " + certificate.purpose() + " of " + (member == null ? "this etcdctl" : "member " + member.label())
                + (left < 0 ? " expired " + time + " ago" : " expires in " + time) + ", at "
                + Instant.ofEpochMilli(certificate.notAfterMillis()) + ".",
            "New connections fail after that time. Renew the certificate and replace its file"
                + (member == null ? "" : " on the member's machine; no restart is needed")
                + ". The command shows the dates.",
            showDates(certificate, member == null ? List.of() : member.clientUrls())));
  }

  private static Step showDates(Certificate certificate, List<String> urls) {
    if (!certificate.file().isEmpty()) {
      return Step.shell(
          "openssl crl2pkcs7 -nocrl -certfile " + Step.quote(certificate.file())
              + " | openssl pkcs7 -print_certs -text | grep -E 'Subject:|Not After'");
    }
    String address =
        urls.stream()
            .filter(url -> url.startsWith("https://"))
            .map(url -> Step.quote(url.substring("https://".length())))
            .findFirst()
            .orElse("\"${ADDRESS:?}\"");
    return Step.shell(
        "openssl s_client -connect " + address + " </dev/null 2>/dev/null | openssl x509 -noout -subject -enddate");
  }
}
