package dev.kvorum.node.auth;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/// How a JWT is signed (RFC 7518 §3, RFC 8037): what `sign-method` of `--auth-token` may say. All are the JDK's.
enum SignMethod {
  HS256("HmacSHA256", KeyKind.SECRET, 0),
  HS384("HmacSHA384", KeyKind.SECRET, 0),
  HS512("HmacSHA512", KeyKind.SECRET, 0),
  RS256("SHA256withRSA", KeyKind.RSA, 0),
  RS384("SHA384withRSA", KeyKind.RSA, 0),
  RS512("SHA512withRSA", KeyKind.RSA, 0),
  PS256("RSASSA-PSS", KeyKind.RSA, 256),
  PS384("RSASSA-PSS", KeyKind.RSA, 384),
  PS512("RSASSA-PSS", KeyKind.RSA, 512),
  ES256("SHA256withECDSAinP1363Format", KeyKind.EC, 256),
  ES384("SHA384withECDSAinP1363Format", KeyKind.EC, 384),
  ES512("SHA512withECDSAinP1363Format", KeyKind.EC, 521),
  EDDSA("Ed25519", KeyKind.ED25519, 0);

  /// What it is signed with.
  enum KeyKind {
    SECRET,
    RSA,
    EC,
    ED25519
  }

  private final String algorithm;
  private final KeyKind keys;
  /// Of the hash for PSS, of the curve for ECDSA.
  private final int bits;

  SignMethod(String algorithm, KeyKind keys, int bits) {
    this.algorithm = algorithm;
    this.keys = keys;
    this.bits = bits;
  }

  /// Null when there is none of that name.
  static @Nullable SignMethod of(String name) {
    for (SignMethod method : values()) {
      if (method.text().equals(name)) {
        return method;
      }
    }
    return null;
  }

  /// As `alg` says it.
  String text() {
    return this == EDDSA ? "EdDSA" : name();
  }

  KeyKind keys() {
    return keys;
  }

  /// Of an elliptic curve that fits; 0 for other keys.
  int curveBits() {
    return keys == KeyKind.EC ? bits : 0;
  }

  byte[] sign(Key key, byte[] text) throws GeneralSecurityException {
    if (keys == KeyKind.SECRET) {
      return mac(key, text);
    }
    Signature signature = signature();
    signature.initSign((PrivateKey) key);
    signature.update(text);
    return signature.sign();
  }

  boolean verify(Key key, byte[] text, byte[] signed) throws GeneralSecurityException {
    if (keys == KeyKind.SECRET) {
      return MessageDigest.isEqual(mac(key, text), signed);
    }
    Signature signature = signature();
    signature.initVerify((PublicKey) key);
    signature.update(text);
    return signature.verify(signed);
  }

  private byte[] mac(Key key, byte[] text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance(algorithm);
    mac.init(key);
    return mac.doFinal(text);
  }

  private Signature signature() throws GeneralSecurityException {
    Signature signature = Signature.getInstance(algorithm);
    if (algorithm.equals("RSASSA-PSS")) {
      String hash = "SHA-" + bits;
      signature.setParameter(
          new PSSParameterSpec(hash, "MGF1", new MGF1ParameterSpec(hash), bits / Byte.SIZE, 1));
    }
    return signature;
  }
}
