package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One certificate of a chain, and the checks of Go's `crypto/x509` that concern it alone or with its issuer.
///
/// Each check returns its objection in Go's words, or null.
record ChainLink(X509Certificate certificate, CertificateFields fields) {
  private static final ByteBuffer ANY_USAGE = CertificateFields.id("2.5.29.37.0");

  /// The bit `keyCertSign` in the first byte of the key usage.
  private static final int CERTIFICATE_SIGNING = 0x04;

  private static final int RSA_BITS_MIN = 1024;

  /// Larger keys would let the other side of a handshake use much processor time.
  private static final int RSA_BITS_MAX = 8192;

  private static final Set<ByteBuffer> HANDLED =
      Set.of(
          CertificateFields.KEY_USAGE, CertificateFields.BASIC_CONSTRAINTS, CertificateFields.CRL_DISTRIBUTION_POINTS,
          CertificateFields.POLICIES, CertificateFields.POLICY_MAPPINGS, CertificateFields.POLICY_CONSTRAINTS,
          CertificateFields.EXTENDED_KEY_USAGE, CertificateFields.INHIBIT_ANY_POLICY);

  /// RSA and ECDSA with SHA-256, SHA-384 and SHA-512, and Ed25519.
  private static final Set<String> SIGNATURES =
      Set.of(
          "1.2.840.113549.1.1.11", "1.2.840.113549.1.1.12", "1.2.840.113549.1.1.13",
          "1.2.840.10045.4.3.2", "1.2.840.10045.4.3.3", "1.2.840.10045.4.3.4", "1.3.101.112");

  private static final String RSA_PSS = "1.2.840.113549.1.1.10";

  /// @throws IOException if Go would not parse the certificate
  static ChainLink of(X509Certificate certificate) throws IOException {
    CertificateFields fields = CertificateFields.of(certificate);
    if (certificate.getSerialNumber().signum() < 0) {
      throw new IOException("negative serial number");
    }
    for (Der name : fields.entries(CertificateFields.ALTERNATIVE_NAMES)) {
      if (name.tag() == CertificateFields.IP && name.content().length != 4 && name.content().length != 16) {
        throw new IOException("cannot parse IP address of length " + name.content().length);
      }
    }
    return new ChainLink(certificate, fields);
  }

  /// Checks the extensions, the key and the dates.
  @Nullable String objection(Instant now) throws IOException {
    for (Map.Entry<ByteBuffer, CertificateFields.Extension> extension : fields.extensions().entrySet()) {
      if (extension.getValue().critical() && !isHandled(extension.getKey())) {
        return "unhandled critical extension";
      }
    }
    if (certificate.getPublicKey() instanceof RSAKey key) {
      int bits = key.getModulus().bitLength();
      if (bits < RSA_BITS_MIN || bits > RSA_BITS_MAX) {
        return "unsupported RSA key size of " + bits + " bits";
      }
    }
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isBefore(from) || now.isAfter(until)) {
      return "certificate has expired or is not yet valid: current time "
          + now.truncatedTo(ChronoUnit.SECONDS)
          + (now.isBefore(from) ? " is before " + from : " is after " + until);
    }
    return null;
  }

  private boolean isHandled(ByteBuffer extension) throws IOException {
    if (extension.equals(CertificateFields.ALTERNATIVE_NAMES)) {
      return fields.entries(extension).stream().anyMatch(NameConstraints::isKnown);
    }
    if (extension.equals(CertificateFields.NAME_CONSTRAINTS)) {
      NameConstraints constraints = NameConstraints.of(fields);
      return constraints != null && constraints.areAllKnown();
    }
    return HANDLED.contains(extension);
  }

  /// Checks that `issuer` may sign certificates, and has signed this one.
  ///
  /// @param preferred verifies the signature if it has the algorithm; null for the JDK's providers
  @Nullable String signatureObjection(ChainLink issuer, @Nullable Provider preferred) throws IOException {
    // only version 3 can say whether a certificate is a CA
    boolean isLeaf = issuer.certificate.getVersion() >= 3 && issuer.certificate.getBasicConstraints() < 0;
    if (isLeaf || !issuer.maySignCertificates()) {
      return "invalid signature: parent certificate cannot sign this kind of certificate";
    }
    try {
      if (!hasSecureSignature()) {
        return "cannot verify signature: insecure algorithm " + certificate.getSigAlgName();
      }
      if (issuer.certificate.getPublicKey() instanceof RSAKey key && key.getModulus().bitLength() > RSA_BITS_MAX) {
        return "cannot verify signature: the RSA key is too large";
      }
      if (preferred != null && preferred.getService("Signature", certificate.getSigAlgName()) != null) {
        certificate.verify(issuer.certificate.getPublicKey(), preferred);
      } else {
        certificate.verify(issuer.certificate.getPublicKey());
      }
      return null;
    } catch (GeneralSecurityException e) {
      return "signature verification failure";
    }
  }

  private boolean maySignCertificates() throws IOException {
    Der usage = fields.value(CertificateFields.KEY_USAGE);
    if (usage == null) {
      return true;
    }
    return usage.content().length > 1 && (usage.content()[1] & CERTIFICATE_SIGNING) != 0;
  }

  private boolean hasSecureSignature() throws GeneralSecurityException, IOException {
    if (!certificate.getSigAlgOID().equals(RSA_PSS) || certificate.getSigAlgParams() == null) {
      return SIGNATURES.contains(certificate.getSigAlgOID());
    }
    AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
    parameters.init(certificate.getSigAlgParams());
    String digest = parameters.getParameterSpec(PSSParameterSpec.class).getDigestAlgorithm();
    return List.of("SHA-256", "SHA-384", "SHA-512").contains(digest);
  }

  /// @param usage an extended key usage
  boolean allows(ByteBuffer usage) throws IOException {
    List<Der> usages = fields.entries(CertificateFields.EXTENDED_KEY_USAGE);
    return usages.isEmpty()
        || usages.stream()
            .map(oid -> ByteBuffer.wrap(oid.content()))
            .anyMatch(listed -> listed.equals(usage) || listed.equals(ANY_USAGE));
  }

  /// Whether both have the same subject and key, so that a chain with both would contain a loop.
  boolean isSameEntity(ChainLink other) {
    return fields.subject().equals(other.fields.subject())
        && certificate.getPublicKey().equals(other.certificate.getPublicKey())
        && SubjectNames.of(certificate).equals(SubjectNames.of(other.certificate));
  }
}
