package dev.kvorum.api.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.interfaces.RSAKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// Private keys in the three notations that tools write. The JDK reads one of them, PKCS#8, into which the others are
/// put.
public final class KeyReader {
  private static final Der RSA = Der.oid("1.2.840.113549.1.1.1");
  public static final Der EC = Der.oid("1.2.840.10045.2.1");

  private static final Map<String, String> ALGORITHMS =
      Map.of(
          hex(RSA), "RSA",
          hex(EC), "EC",
          hex(Der.oid("1.3.101.112")), "Ed25519",
          hex(Der.oid("1.2.840.113549.1.1.10")), "RSASSA-PSS");

  /// Marks the parameters of an elliptic curve inside a SEC1 key.
  public static final int CURVE = 0xa0;
  /// And the point that is its public half.
  static final int POINT = 0xa1;

  /// A version and eight numbers.
  private static final int RSA_FIELDS = 9;

  private KeyReader() {}

  /// @param blocks of a file; the first key counts
  /// @throws IOException with etcd's message and further details, when there is no usable key
  public static PrivateKey read(List<Pem> blocks) throws IOException {
    if (blocks.isEmpty()) {
      throw new IOException("tls: failed to find any PEM data in key input");
    }
    for (Pem block : blocks) {
      if (block.label().endsWith("PRIVATE KEY")) {
        return read(block);
      }
    }
    throw new IOException(
        blocks.get(0).label().equals(Pem.CERTIFICATE)
            ? "tls: found a certificate rather than a key in the PEM for the private key"
            : "tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key input");
  }

  private static PrivateKey read(Pem block) throws IOException {
    if (block.encrypted() || block.label().startsWith("ENCRYPTED")) {
      throw new IOException(
          "tls: failed to parse private key: it is protected by a password, which nobody could give at a start;"
              + " `openssl pkey -in KEY -out NEWKEY` takes it off");
    }
    try {
      Der key = Der.parse(block.content());
      // as in Go, the label does not count: the field after the version tells PKCS#1, SEC1 and PKCS#8 apart
      Der wrapped =
          switch (key.part(1).tag()) {
            case Der.INTEGER -> wrap(Der.of(Der.SEQUENCE, RSA, new Der(Der.NULL, new byte[0])), key);
            case Der.OCTET_STRING -> wrapCurveKey(key);
            default -> key;
          };
      return keyOf(wrapped);
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException("tls: failed to parse private key: " + e.getMessage(), e);
    }
  }

  private static Der wrap(Der algorithm, Der key) {
    return Der.of(
        Der.SEQUENCE, Der.integer(BigInteger.ZERO), algorithm, new Der(Der.OCTET_STRING, key.encoded()));
  }

  /// Inside a SEC1 key are a version, the number, and mostly the curve and the public point.
  private static Der wrapCurveKey(Der key) throws IOException {
    for (Der part : key.parts()) {
      if (part.tag() == CURVE) {
        Der[] others = key.parts().stream().filter(other -> other.tag() != CURVE).toArray(Der[]::new);
        return wrap(Der.of(Der.SEQUENCE, EC, Der.parse(part.content())), Der.of(Der.SEQUENCE, others));
      }
    }
    throw new IOException("it does not name its curve");
  }

  private static PrivateKey keyOf(Der pkcs8) throws IOException, GeneralSecurityException {
    String algorithm = nameOf(pkcs8.part(1).part(0));
    if (algorithm.startsWith("RSA") && Der.parse(pkcs8.part(2).content()).parts().size() > RSA_FIELDS) {
      throw new IOException("an RSA key with more than two primes is not supported");
    }
    PrivateKey key = KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8.encoded()));
    if (key instanceof RSAKey && !(key instanceof RSAPrivateCrtKey numbers && isConsistent(numbers))) {
      throw new IOException("the numbers of the RSA key do not fit each other");
    }
    return key;
  }

  /// The JDK checks only the size of the modulus. With other damage each handshake would fail, and might take minutes.
  private static boolean isConsistent(RSAPrivateCrtKey key) {
    BigInteger p = key.getPrimeP();
    BigInteger q = key.getPrimeQ();
    return p.multiply(q).equals(key.getModulus())
        && key.getPrivateExponent().compareTo(key.getModulus()) < 0
        && isExponentFor(p, key.getPrimeExponentP(), key)
        && isExponentFor(q, key.getPrimeExponentQ(), key)
        && isInverse(key.getCrtCoefficient(), q, p);
  }

  private static boolean isExponentFor(BigInteger prime, BigInteger exponent, RSAPrivateCrtKey key) {
    BigInteger order = prime.subtract(BigInteger.ONE);
    return isInverse(exponent, key.getPublicExponent(), order) && key.getPrivateExponent().mod(order).equals(exponent);
  }

  private static boolean isInverse(BigInteger inverse, BigInteger number, BigInteger modulus) {
    return inverse.compareTo(modulus) < 0 && inverse.multiply(number).mod(modulus).equals(BigInteger.ONE);
  }

  static boolean isKnown(Der oid) {
    return ALGORITHMS.containsKey(hex(oid));
  }

  public static String nameOf(Der oid) throws IOException {
    String known = ALGORITHMS.get(hex(oid));
    if (known == null) {
      throw new IOException("it is neither RSA nor ECDSA nor Ed25519");
    }
    return known;
  }

  private static String hex(Der oid) {
    return HexFormat.of().formatHex(oid.content());
  }
}
