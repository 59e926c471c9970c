package dev.kvorum.api.tls;

import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/// A certificate of the other side that we do not accept, and why.
public final class RefusedCertificate extends CertificateException {
  private static final long serialVersionUID = 1L;

  private final transient X509Certificate certificate;
  private final Reason reason;

  /// What the other side is told, as far as the TLS library can tell it.
  public enum Reason {
    UNKNOWN_AUTHORITY,
    /// Or not yet valid.
    EXPIRED,
    OTHER
  }

  public RefusedCertificate(X509Certificate certificate, CertificateException why) {
    this(certificate, Reason.OTHER, why);
  }

  RefusedCertificate(X509Certificate certificate, Reason reason, CertificateException why) {
    super(why.getMessage(), badCertificate(why));
    this.certificate = certificate;
    this.reason = reason;
  }

  /// The JDK chooses the TLS alert by the exception's cause. This cause gives "bad certificate", as Go sends.
  private static CertPathValidatorException badCertificate(CertificateException why) {
    return new CertPathValidatorException(why.getMessage(), why, null, -1, BasicReason.INVALID_SIGNATURE);
  }

  public X509Certificate certificate() {
    return certificate;
  }

  public Reason reason() {
    return reason;
  }
}
