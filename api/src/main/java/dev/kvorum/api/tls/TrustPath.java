package dev.kvorum.api.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPath;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The way from a certificate up to an authority, judged as Go judges it, so that members of both kinds trust the same.
///
/// The JDK finds the way and checks its signatures. But it takes an authority for a mere name and key, where Go holds
/// it to its dates and limits, too; and its trust managers ask a key usage of the other side that Go does not.
///
/// @param below the other side's own certificate first; empty when that is the authority itself
record TrustPath(List<X509Certificate> below, X509Certificate authority) {
  /// Extended key usages.
  static final String SERVER = "1.3.6.1.5.5.7.3.1";
  static final String CLIENT = "1.3.6.1.5.5.7.3.2";
  private static final String ANY = "2.5.29.37.0";

  private static final String NAME_CONSTRAINTS = "2.5.29.30";

  /// @param shown by the other side: its own first
  /// @return null when no way leads to `authority`
  static @Nullable TrustPath find(List<X509Certificate> shown, X509Certificate authority) {
    if (shown.get(0).equals(authority)) {
      return new TrustPath(List.of(), authority);
    }
    if (shown.stream().noneMatch(one -> one.getIssuerX500Principal().equals(authority.getSubjectX500Principal()))) {
      return null;
    }
    X509CertSelector own = new X509CertSelector();
    own.setCertificate(shown.get(0));
    try {
      PKIXBuilderParameters search =
          new PKIXBuilderParameters(Collections.singleton(new TrustAnchor(authority, null)), own);
      search.setRevocationEnabled(false);
      search.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(shown)));
      CertPath found = CertPathBuilder.getInstance("PKIX").build(search).getCertPath();
      return new TrustPath(found.getCertificates().stream().map(X509Certificate.class::cast).toList(), authority);
    } catch (GeneralSecurityException none) {
      return null;
    }
  }

  /// What speaks against it, in Go's words; null when nothing.
  ///
  /// @param usage [#SERVER] or [#CLIENT]
  @Nullable String objection(String usage) throws CertificateException {
    // the first version of X.509 cannot say who is an authority
    if (!below.isEmpty() && authority.getVersion() > 1 && authority.getBasicConstraints() < below.size() - 1) {
      return authority.getBasicConstraints() < 0
          ? "certificate is not authorized to sign other certificates"
          : "too many intermediates for path length constraint";
    }
    boolean isUsable = allows(authority, usage);
    for (X509Certificate certificate : below) {
      if (!mayName(certificate)) {
        return "a root or intermediate certificate is not authorized to sign for this name";
      }
      isUsable &= allows(certificate, usage);
    }
    return isUsable ? untimely(authority) : "certificate specifies an incompatible key usage";
  }

  /// Why `certificate` does not hold now; null when it does.
  static @Nullable String untimely(X509Certificate certificate) {
    try {
      certificate.checkValidity();
      return null;
    } catch (CertificateException e) {
      return "certificate has expired or is not yet valid: current time "
          + Instant.now().truncatedTo(ChronoUnit.SECONDS)
          + (e instanceof CertificateExpiredException
              ? " is after " + certificate.getNotAfter().toInstant()
              : " is before " + certificate.getNotBefore().toInstant());
    }
  }

  private static boolean allows(X509Certificate certificate, String usage) throws CertificateException {
    List<String> usages = certificate.getExtendedKeyUsage();
    return usages == null || usages.contains(usage) || usages.contains(ANY);
  }

  private boolean mayName(X509Certificate certificate) throws CertificateException {
    if (authority.getExtensionValue(NAME_CONSTRAINTS) == null || certificate.getSubjectAlternativeNames() == null) {
      return true;
    }
    X509CertSelector naming = new X509CertSelector();
    try {
      for (List<?> name : certificate.getSubjectAlternativeNames()) {
        if (name.get(1) instanceof String text) {
          naming.addPathToName((int) name.get(0), text.replaceFirst("^\\*", "any"));
        }
      }
    } catch (IOException unreadable) {
      return false;
    }
    return naming.match(authority);
  }
}
