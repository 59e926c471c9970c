package dev.kvorum.api.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A certificate chain and its private key.
///
/// @param chain the own certificate first
public record Identity(List<X509Certificate> chain, PrivateKey key) {
  /// @param certificates a PEM file, which may also hold other blocks
  /// @param key a PEM file, possibly the same
  /// @throws IOException with etcd's message when they are invalid or do not match
  public static Identity of(byte[] certificates, byte[] key) throws IOException {
    return read(certificates, key, false);
  }

  /// As [#of], but trusts the public key in an elliptic-curve key file. That saves a tool a tenth of a second. If the
  /// private number beside it is damaged, the handshake fails.
  public static Identity ofClient(byte[] certificates, byte[] key) throws IOException {
    return read(certificates, key, true);
  }

  private static Identity read(byte[] certificates, byte[] key, boolean trustsPoint) throws IOException {
    List<Pem> blocks = Pem.blocksOf(certificates);
    if (blocks.isEmpty()) {
      throw new IOException("tls: failed to find any PEM data in certificate input");
    }
    List<X509Certificate> chain = Pem.certificates(blocks);
    if (chain.isEmpty()) {
      throw new IOException(
          blocks.get(0).label().endsWith("PRIVATE KEY")
              ? "tls: failed to find certificate PEM data in certificate input, but did find a private key;"
                  + " PEM inputs may have been switched"
              : "tls: failed to find \"CERTIFICATE\" PEM block in certificate input");
    }
    PrivateKey found = KeyReader.read(Pem.blocksOf(key));
    if (!fit(chain.get(0).getPublicKey(), found, trustsPoint)) {
      throw new IOException("tls: private key does not match public key");
    }
    return new Identity(List.copyOf(chain), found);
  }

  public X509Certificate certificate() {
    return chain.get(0);
  }

  private static boolean fit(PublicKey open, PrivateKey secret, boolean trustsPoint) throws IOException {
    if (secret instanceof RSAPrivateCrtKey one) {
      return open instanceof RSAPublicKey other
          && other.getModulus().equals(one.getModulus())
          && other.getPublicExponent().equals(one.getPublicExponent());
    }
    Der point = trustsPoint && secret.getAlgorithm().equals("EC") ? pointIn(secret) : null;
    if (point != null) {
      List<Der> parts = Der.parse(open.getEncoded()).parts();
      if (Arrays.equals(Der.parse(point.content()).content(), parts.get(parts.size() - 1).content())) {
        return true; // otherwise the key's point may be the same in compressed form
      }
    }
    return verifies(open, secret);
  }

  /// The public key that most elliptic-curve key files include.
  private static @Nullable Der pointIn(PrivateKey secret) throws IOException {
    for (Der part : Der.parse(Der.parse(secret.getEncoded()).parts().get(2).content()).parts()) {
      if (part.tag() == KeyReader.POINT) {
        return part;
      }
    }
    return null;
  }

  private static boolean verifies(PublicKey open, PrivateKey secret) {
    String algorithm = secret.getAlgorithm();
    try {
      byte[] anything = {'k', 'v', 'o', 'r', 'u', 'm'};
      Signature signing = Signature.getInstance(algorithm.equals("EC") ? "SHA256withECDSA" : algorithm);
      signing.initSign(secret);
      signing.update(anything);
      byte[] signed = signing.sign();
      signing.initVerify(open);
      signing.update(anything);
      return signing.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
