package dev.kvorum.node.auth;

import dev.kvorum.api.tls.Der;
import dev.kvorum.api.tls.KeyReader;
import dev.kvorum.api.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.EdECPrivateKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The public halves of keys: from files that hold one, or from the private key.
final class PublicKeys {
  /// Marks the public point inside a SEC1 key.
  private static final int POINT = 0xa1;

  private PublicKeys() {}

  /// @param block a public key in one of the notations that tools write, or a certificate
  static PublicKey read(Pem block) throws IOException {
    try {
      if (block.label().equals(Pem.CERTIFICATE)) {
        return Pem.certificates(List.of(block)).getFirst().getPublicKey();
      }
      Der key = Der.parse(block.content());
      if (block.label().equals("RSA PUBLIC KEY")) {
        List<Der> numbers = key.parts();
        return KeyFactory.getInstance("RSA")
            .generatePublic(
                new RSAPublicKeySpec(
                    new BigInteger(numbers.get(0).content()), new BigInteger(numbers.get(1).content())));
      }
      String algorithm = KeyReader.nameOf(key.parts().getFirst().parts().getFirst());
      return KeyFactory.getInstance(algorithm).generatePublic(new X509EncodedKeySpec(block.content()));
    } catch (GeneralSecurityException | IndexOutOfBoundsException e) {
      throw new IOException("the public key cannot be read: " + e.getMessage(), e);
    }
  }

  /// The public half of `key`; null when that cannot be told from it, as with a curve's key that is written without.
  ///
  /// @param block in which it stands
  static @Nullable PublicKey of(PrivateKey key, Pem block) throws IOException {
    try {
      return switch (key) {
        case RSAPrivateCrtKey rsa ->
            KeyFactory.getInstance("RSA")
                .generatePublic(new RSAPublicKeySpec(rsa.getModulus(), rsa.getPublicExponent()));
        case EdECPrivateKey edwards -> ofEdwards(edwards);
        case ECPrivateKey curve -> ofCurve(block);
        default -> null;
      };
    } catch (GeneralSecurityException e) {
      throw new IOException("the private key cannot be read: " + e.getMessage(), e);
    }
  }

  /// Most key files include the public point.
  private static @Nullable PublicKey ofCurve(Pem block) throws IOException, GeneralSecurityException {
    Der key = Der.parse(block.content());
    boolean wrapped = block.label().equals("PRIVATE KEY");
    Der inner = wrapped ? Der.parse(key.parts().get(2).content()) : key;
    Der curve = wrapped ? key.parts().get(1).parts().get(1) : null;
    Der point = null;
    for (Der part : inner.parts()) {
      if (part.tag() == KeyReader.CURVE) {
        curve = Der.parse(part.content());
      } else if (part.tag() == POINT) {
        point = Der.parse(part.content());
      }
    }
    if (curve == null || point == null) {
      return null;
    }
    Der whole = Der.of(Der.SEQUENCE, Der.of(Der.SEQUENCE, KeyReader.EC, curve), point);
    return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(whole.encoded()));
  }

  /// The JDK computes the public key only while it makes a pair, from what it draws: so it draws this key.
  private static @Nullable PublicKey ofEdwards(EdECPrivateKey key) throws GeneralSecurityException {
    byte[] secret = key.getBytes().orElse(new byte[0]);
    KeyPairGenerator generator = KeyPairGenerator.getInstance(key.getParams().getName());
    generator.initialize(key.getParams(), new Drawn(secret));
    KeyPair pair = generator.generateKeyPair();
    byte[] made = ((EdECPrivateKey) pair.getPrivate()).getBytes().orElse(new byte[0]);
    return Arrays.equals(made, secret) ? pair.getPublic() : null;
  }

  private static final class Drawn extends SecureRandom {
    private static final long serialVersionUID = 1L;

    private final byte[] all;

    Drawn(byte[] all) {
      this.all = all;
    }

    @Override
    public void nextBytes(byte[] bytes) {
      System.arraycopy(all, 0, bytes, 0, Math.min(all.length, bytes.length));
    }
  }
}
