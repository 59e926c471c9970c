package dev.kvorum.api.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;

/// Writes and signs X.509 certificates (RFC 5280, section 4.1).
///
/// @param key for ECDSA or RSA
/// @param usesSha512 false for SHA-256
public record CertificateIssuer(Der name, PrivateKey key, boolean usesSha512) {
  /// From then on years are written with four digits.
  private static final Instant LONG_YEARS = Instant.parse("2050-01-01T00:00:00Z");

  /// Returns the certificate in DER.
  public byte[] issue(
      BigInteger serial, Der subject, PublicKey subjectKey, Instant from, Instant until, List<Der> extensions)
      throws IOException, GeneralSecurityException {
    return sign(
        Der.sequence(
            Der.of(0xa0, Der.integer(BigInteger.TWO)), // version 3
            Der.integer(serial),
            algorithm(),
            name,
            Der.sequence(time(from), time(until)),
            subject,
            Der.parse(subjectKey.getEncoded()),
            Der.of(0xa3, Der.sequence(extensions.toArray(Der[]::new)))));
  }

  /// Adds the signature to the content of a certificate or of a revocation list.
  public byte[] sign(Der content) throws GeneralSecurityException {
    String hash = usesSha512 ? "SHA512" : "SHA256";
    Signature signature = Signature.getInstance(hash + (isRsa() ? "withRSA" : "withECDSA"));
    signature.initSign(key);
    signature.update(content.encoded());
    return Der.sequence(content, algorithm(), Der.bits(0, signature.sign())).encoded();
  }

  public Der algorithm() {
    return isRsa()
        ? Der.sequence(Der.oid("1.2.840.113549.1.1." + (usesSha512 ? 13 : 11)), new Der(Der.NULL, new byte[0]))
        : Der.sequence(Der.oid("1.2.840.10045.4.3." + (usesSha512 ? 4 : 2)));
  }

  private boolean isRsa() {
    return key.getAlgorithm().equals("RSA");
  }

  /// A distinguished name with one attribute.
  public static Der nameOf(String attributeOid, String value) {
    return Der.sequence(Der.of(Der.SET, Der.sequence(Der.oid(attributeOid), Der.text(Der.UTF8_STRING, value))));
  }

  public static Der extension(String oid, boolean isCritical, Der value) {
    Der content = new Der(Der.OCTET_STRING, value.encoded());
    return isCritical ? Der.sequence(Der.oid(oid), Der.TRUE, content) : Der.sequence(Der.oid(oid), content);
  }

  public static Der time(Instant at) {
    boolean isShort = at.isBefore(LONG_YEARS);
    DateTimeFormatter format = DateTimeFormatter.ofPattern((isShort ? "yy" : "yyyy") + "MMddHHmmss'Z'");
    return Der.text(isShort ? Der.UTC_TIME : Der.GENERALIZED_TIME, format.withZone(ZoneOffset.UTC).format(at));
  }
}
