package dev.kvorum.api.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECFieldFp;
import java.security.spec.EllipticCurve;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Refuses the certificates that Go does not parse (RFC 5280, section 4.1). [ExtensionSyntax] checks the extensions.
///
/// The JDK accepts more. For example, it reads 31 February as a day in March, and takes any bytes as a name.
final class CertificateSyntax {
  /// Larger numbers would let the other side of a handshake use much processor time.
  private static final int RSA_BITS_MAX = 8192;

  private static final int RSA_EXPONENT_BITS_MAX = 31;

  private static final ByteBuffer RSA = CertificateFields.id("1.2.840.113549.1.1.1");
  private static final ByteBuffer RSA_PSS = CertificateFields.id("1.2.840.113549.1.1.10");
  private static final ByteBuffer EC = CertificateFields.id("1.2.840.10045.2.1");

  /// Ed25519 and X25519.
  private static final Set<ByteBuffer> WITHOUT_PARAMETERS =
      Set.of(CertificateFields.id("1.3.101.112"), CertificateFields.id("1.3.101.110"));

  /// The bytes of a coordinate on P-224, P-256, P-384 and P-521.
  private static final Map<ByteBuffer, Integer> CURVES =
      Map.of(
          CertificateFields.id("1.3.132.0.33"), 28, CertificateFields.id("1.2.840.10045.3.1.7"), 32,
          CertificateFields.id("1.3.132.0.34"), 48, CertificateFields.id("1.3.132.0.35"), 66);

  private static final byte UNCOMPRESSED = 4;

  /// With a year of four digits.
  private static final Pattern TIME =
      Pattern.compile("(\\d{4})(0[1-9]|1[0-2])(\\d\\d)(?:[01]\\d|2[0-3])[0-5]\\d([0-5]\\d)?(?:Z|[+-](?!0000)\\d{4})");

  /// The tags of the fields that may follow the key, in their order: two unique IDs and the extensions.
  private static final List<Integer> OPTIONAL_FIELDS = List.of(0x81, 0x82, CertificateFields.EXTENSIONS);

  private CertificateSyntax() {}

  /// @param key the same certificate's, as the JDK has read it
  static void check(byte[] encoded, PublicKey key) throws IOException {
    Der certificate = Der.parse(encoded).tagged(Der.SEQUENCE);
    List<Der> fields = certificate.part(0).tagged(Der.SEQUENCE).parts();
    int issuer = CertificateFields.issuerIndex(fields);
    require(fields.size() > issuer + 3, "malformed certificate");
    require(issuer == 2 || Der.parse(fields.get(0).content()).tagged(Der.INTEGER).count() < 3, "invalid version");
    require(fields.get(issuer - 2).tagged(Der.INTEGER).number().signum() >= 0, "negative serial number");
    require(
        Arrays.equals(fields.get(issuer - 1).encoded(), certificate.part(1).encoded()),
        "inner and outer signature algorithm identifiers don't match");
    algorithm(fields.get(issuer - 1));
    wholeBytes(certificate.part(2));
    checkName(fields.get(issuer));
    checkTime(fields.get(issuer + 1).tagged(Der.SEQUENCE).part(0));
    checkTime(fields.get(issuer + 1).part(1));
    checkName(fields.get(issuer + 2));
    checkKey(fields.get(issuer + 3).tagged(Der.SEQUENCE), key);
    int previous = -1;
    for (Der optional : fields.subList(issuer + 4, fields.size())) {
      require(OPTIONAL_FIELDS.indexOf(optional.tag()) > previous, "malformed extensions");
      previous = OPTIONAL_FIELDS.indexOf(optional.tag());
    }
  }

  static void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException(otherwise);
    }
  }

  private static ByteBuffer algorithm(Der identifier) throws IOException {
    ByteBuffer id = identifier.tagged(Der.SEQUENCE).part(0).id();
    require(!WITHOUT_PARAMETERS.contains(id) || identifier.parts().size() == 1, "illegal parameters");
    return id;
  }

  private static byte[] wholeBytes(Der bits) throws IOException {
    byte[] content = bits.tagged(Der.BIT_STRING).content();
    require(content.length > 0 && content[0] == 0, "malformed key or signature");
    return Arrays.copyOfRange(content, 1, content.length);
  }

  private static void checkName(Der name) throws IOException {
    for (Der set : name.tagged(Der.SEQUENCE).parts()) {
      for (Der attribute : set.tagged(Der.SET).parts()) {
        attribute.tagged(Der.SEQUENCE).part(0).id();
        NameText.of(attribute.part(1));
      }
    }
  }

  /// The century does not change which years of two digits are leap years.
  private static void checkTime(Der time) throws IOException {
    boolean isShort = time.tag() == Der.UTC_TIME;
    Matcher parts = TIME.matcher(isShort ? "20" + time.latin1() : time.tagged(Der.GENERALIZED_TIME).latin1());
    require(parts.matches() && (isShort || parts.group(4) != null), "malformed time");
    YearMonth month = YearMonth.of(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2)));
    require(month.isValidDay(Integer.parseInt(parts.group(3))), "malformed time");
  }

  private static void checkKey(Der information, PublicKey key) throws IOException {
    Der identifier = information.part(0);
    ByteBuffer type = algorithm(identifier);
    byte[] bytes = wholeBytes(information.part(1));
    if (type.equals(RSA)) {
      require(identifier.part(1).tagged(Der.NULL).content().length == 0, "RSA key missing NULL parameters");
    }
    if (type.equals(RSA) || type.equals(RSA_PSS)) {
      checkRsa(Der.parse(bytes).tagged(Der.SEQUENCE));
    } else if (type.equals(EC)) {
      Integer size = CURVES.get(identifier.part(1).id());
      require(size != null && bytes.length == 1 + 2 * size && bytes[0] == UNCOMPRESSED, "unsupported elliptic curve");
      require(key instanceof ECPublicKey point && isOnCurve(point), "the public key is not on its curve");
    } else if (WITHOUT_PARAMETERS.contains(type)) {
      require(bytes.length == 32, "wrong public key size");
    }
  }

  private static void checkRsa(Der key) throws IOException {
    BigInteger modulus = key.part(0).tagged(Der.INTEGER).number();
    BigInteger exponent = key.part(1).tagged(Der.INTEGER).number();
    require(modulus.signum() > 0, "RSA modulus is not a positive number");
    require(modulus.bitLength() <= RSA_BITS_MAX, "unsupported RSA key size of " + modulus.bitLength() + " bits");
    require(exponent.signum() > 0 && exponent.bitLength() <= RSA_EXPONENT_BITS_MAX, "invalid RSA public exponent");
  }

  /// Whether y² = x³ + ax + b.
  private static boolean isOnCurve(ECPublicKey key) {
    EllipticCurve curve = key.getParams().getCurve();
    BigInteger prime = ((ECFieldFp) curve.getField()).getP();
    BigInteger x = key.getW().getAffineX();
    BigInteger y = key.getW().getAffineY();
    BigInteger difference = x.pow(3).add(curve.getA().multiply(x)).add(curve.getB()).subtract(y.pow(2));
    return x.max(y).compareTo(prime) < 0 && difference.mod(prime).signum() == 0;
  }
}
