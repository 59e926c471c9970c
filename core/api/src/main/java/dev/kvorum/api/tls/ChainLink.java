package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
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
  private static final String ECDSA = "1.2.840.10045.";

  private static final String UNSIGNED = "signature verification failure";

  /// @throws IOException if Go would not parse the certificate
  static ChainLink of(X509Certificate certificate) throws IOException {
    byte[] encoded = CertificateFields.encodingOf(certificate);
    CertificateFields fields = CertificateFields.of(encoded);
    ExtensionSyntax.check(fields);
    try {
      CertificateSyntax.check(encoded, certificate.getPublicKey());
    } catch (IllegalStateException e) { // Netty lets the JDK parse a certificate only when it is used
      throw new IOException("malformed certificate", e);
    }
    return new ChainLink(certificate, fields);
  }

  /// Checks the extensions, the key and the dates.
  @Nullable Objection objection(Instant now) throws IOException {
    for (Map.Entry<ByteBuffer, CertificateFields.Extension> extension : fields.extensions().entrySet()) {
      if (extension.getValue().critical() && !isHandled(extension.getKey())) {
        return new Objection("unhandled critical extension");
      }
    }
    if (certificate.getPublicKey() instanceof RSAKey key && key.getModulus().bitLength() < RSA_BITS_MIN) {
      return new Objection("unsupported RSA key size of " + key.getModulus().bitLength() + " bits");
    }
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isBefore(from) || now.isAfter(until)) {
      return new Objection(
          RefusedCertificate.Reason.EXPIRED,
          "certificate has expired or is not yet valid: current time "
              + now.truncatedTo(ChronoUnit.SECONDS)
              + (now.isBefore(from) ? " is before " + from : " is after " + until));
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
    boolean isLeaf = issuer.certificate.getVersion() >= 3 && issuer.fields.intermediatesMax() < 0;
    if (isLeaf || !issuer.maySignCertificates()) {
      return "invalid signature: parent certificate cannot sign this kind of certificate";
    }
    try {
      if (!hasSecureSignature()) {
        return "cannot verify signature: insecure algorithm " + certificate.getSigAlgName();
      }
      if (certificate.getSigAlgOID().startsWith(ECDSA) && !hasPositiveNumbers(certificate.getSignature())) {
        return UNSIGNED;
      }
      if (preferred != null && preferred.getService("Signature", certificate.getSigAlgName()) != null) {
        certificate.verify(issuer.certificate.getPublicKey(), preferred);
      } else {
        certificate.verify(issuer.certificate.getPublicKey());
      }
      return null;
    } catch (GeneralSecurityException | IOException e) {
      return UNSIGNED;
    }
  }

  /// The JDK ignores the signs of the two numbers.
  private static boolean hasPositiveNumbers(byte[] signature) throws IOException {
    Der numbers = Der.parse(signature);
    return numbers.part(0).number().signum() > 0 && numbers.part(1).number().signum() > 0;
  }

  private boolean maySignCertificates() throws IOException {
    Der usage = fields.value(CertificateFields.KEY_USAGE);
    byte[] bits = Arrays.copyOf(usage == null ? new byte[0] : usage.content(), 3);
    boolean isEmpty = bits[1] == 0 && bits[2] >= 0; // of the nine bits that have a meaning
    return isEmpty || (bits[1] & CERTIFICATE_SIGNING) != 0;
  }

  private boolean hasSecureSignature() throws GeneralSecurityException, IOException {
    if (!certificate.getSigAlgOID().equals(RSA_PSS) || certificate.getSigAlgParams() == null) {
      return SIGNATURES.contains(certificate.getSigAlgOID());
    }
    AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
    parameters.init(certificate.getSigAlgParams());
    PSSParameterSpec pss = parameters.getParameterSpec(PSSParameterSpec.class);
    return List.of("SHA-256", "SHA-384", "SHA-512").contains(pss.getDigestAlgorithm())
        && pss.getMGFParameters() instanceof MGF1ParameterSpec mask
        && mask.getDigestAlgorithm().equals(pss.getDigestAlgorithm());
  }

  /// @param usage an extended key usage
  boolean allows(ByteBuffer usage) throws IOException {
    List<Der> usages = fields.entries(CertificateFields.EXTENDED_KEY_USAGE);
    return usages.isEmpty()
        || usages.stream()
            .map(oid -> ByteBuffer.wrap(oid.content()))
            .anyMatch(listed -> listed.equals(usage) || listed.equals(ANY_USAGE));
  }

  /// Whether the key is of a type that signs handshakes in Go. The JDK's TLS also takes Ed448 and DSA.
  boolean hasHandshakeKey() throws IOException {
    return KeyReader.isKnown(Der.parse(certificate.getPublicKey().getEncoded()).part(0).part(0));
  }

  /// Whether both have the same subject, key and alternative names, so that a chain with both would contain a loop.
  boolean isSameEntity(ChainLink other) {
    return fields.subject().equals(other.fields.subject())
        && certificate.getPublicKey().equals(other.certificate.getPublicKey())
        && Arrays.equals(alternativeNames(), other.alternativeNames());
  }

  private byte @Nullable [] alternativeNames() {
    CertificateFields.Extension names = fields.extensions().get(CertificateFields.ALTERNATIVE_NAMES);
    return names == null ? null : names.value();
  }
}
