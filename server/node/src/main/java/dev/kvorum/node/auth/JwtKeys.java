package dev.kvorum.node.auth;

import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.interfaces.ECKey;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// What JWTs are signed and checked with.
///
/// @param signing null when there is only a public key: then other members sign
record JwtKeys(@Nullable Key signing, Key verifying) {
  private static final String MISSING = "auth: missing key data";

  /// @param privateFile its name; empty for none. For `HS…` it holds the secret itself
  /// @param publicFile its name; empty for none
  /// @throws IOException in etcd's words, when there is no key, or one that does not fit
  static JwtKeys read(SignMethod method, String privateFile, String publicFile) throws IOException {
    if (method.keys() == SignMethod.KeyKind.SECRET) {
      byte[] secret = bytes(privateFile);
      if (secret.length == 0) {
        throw new IOException(MISSING);
      }
      Key key = new SecretKeySpec(secret, "HMAC");
      return new JwtKeys(key, key);
    }
    KeyFile own = read(method, privateFile);
    KeyFile other = read(method, publicFile);
    Key signing = own == null ? null : own.signing();
    Key verifying = other != null ? other.verifying() : own == null ? null : own.verifying();
    if (verifying == null) {
      String why = signing == null ? "" : ": the private key is written without the public one; name that as pub-key";
      throw new IOException(MISSING + why);
    }
    if (signing != null) {
      requireMatch(method, signing, verifying);
    }
    return new JwtKeys(signing, verifying);
  }

  private static byte[] bytes(String file) throws IOException {
    return file.isEmpty() ? new byte[0] : PemFiles.read(NativeText.path(file));
  }

  private static @Nullable KeyFile read(SignMethod method, String file) throws IOException {
    if (file.isEmpty()) {
      return null;
    }
    KeyFile keys = KeyFile.read(bytes(file));
    Key key = keys.signing() == null ? keys.verifying() : keys.signing();
    if (key == null || !fits(method, key)) {
      throw new IOException("auth: the key in " + file + " is not for " + method.text());
    }
    return keys;
  }

  private static boolean fits(SignMethod method, Key key) {
    List<String> names =
        switch (method.keys()) {
          case SECRET -> List.of();
          case RSA -> List.of("RSA", "RSASSA-PSS");
          case EC -> List.of("EC");
          case ED25519 -> List.of("Ed25519", "EdDSA");
        };
    boolean onCurve = !(key instanceof ECKey curve) || curve.getParams().getOrder().bitLength() == method.curveBits();
    return names.contains(key.getAlgorithm()) && onCurve;
  }

  private static void requireMatch(SignMethod method, Key signing, Key verifying) throws IOException {
    byte[] text = {1};
    try {
      if (method.verify(verifying, text, method.sign(signing, text))) {
        return;
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("auth: the keys cannot be used for " + method.text() + ": " + e.getMessage(), e);
    }
    throw new IOException("auth: public and private keys don't match");
  }

  /// Without the keys.
  @Override
  public String toString() {
    return signing == null ? "JwtKeys[verify only]" : "JwtKeys[]";
  }
}
