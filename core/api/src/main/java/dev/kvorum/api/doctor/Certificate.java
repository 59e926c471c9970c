package dev.kvorum.api.doctor;

import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// The validity of a certificate in use.
///
/// @param purpose such as `peer certificate`
/// @param file empty if it is unknown or secret
public record Certificate(String purpose, String file, long notBeforeMillis, long notAfterMillis) {
  /// The purpose of the certificate that every client sees.
  public static final String SERVER = "server certificate";

  /// The certificate of `chain` that expires first.
  public static Certificate ofChain(String purpose, String file, List<X509Certificate> chain) {
    return of(purpose, file, Collections.min(chain, Comparator.comparing(X509Certificate::getNotAfter)));
  }

  /// The CA that has issued `chain`, or else the CA that expires last. A file may keep old CAs that nothing needs.
  public static Certificate ofAuthority(
      String purpose, String file, List<X509Certificate> authorities, List<X509Certificate> chain) {
    List<X500Principal> issuers = chain.stream().map(X509Certificate::getIssuerX500Principal).toList();
    Comparator<X509Certificate> order =
        Comparator.comparing((X509Certificate authority) -> issuers.contains(authority.getSubjectX500Principal()))
            .thenComparing(X509Certificate::getNotAfter);
    return of(purpose, file, Collections.max(authorities, order));
  }

  private static Certificate of(String purpose, String file, X509Certificate certificate) {
    return new Certificate(
        purpose, file, certificate.getNotBefore().toInstant().toEpochMilli(),
        certificate.getNotAfter().toInstant().toEpochMilli());
  }
}
