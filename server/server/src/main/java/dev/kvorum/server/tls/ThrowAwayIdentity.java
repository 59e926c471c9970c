package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.Pem;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.Verifier;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// A key and a self-signed certificate for 127.0.0.1 that exist only in memory. The throw-away cluster and its client
/// present this certificate and trust no other. They never use the member's own key.
public final class ThrowAwayIdentity {
  /// A longer key takes seconds to generate, and runs the same code.
  private static final int RSA_BITS = 1024;

  private final Identity identity;
  private final Authorities trusted;

  /// @param model a key whose algorithm the new key gets, if that is RSA or ECDSA
  ThrowAwayIdentity(PrivateKey model) throws IOException {
    try {
      KeyPair pair = generateLike(model);
      Instant now = Instant.now();
      Duration day = Duration.ofDays(1);
      byte[] certificate = SelfSigned.certificate(pair, List.of("127.0.0.1"), now.minus(day), now.plus(day), true);
      this.identity = Identity.of(certificate, Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded()));
      this.trusted = Authorities.of(certificate);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot make a certificate: " + e.getMessage(), e);
    }
  }

  private static KeyPair generateLike(PrivateKey model) throws GeneralSecurityException {
    boolean isRsa = model.getAlgorithm().equals("RSA");
    KeyPairGenerator generator = KeyPairGenerator.getInstance(isRsa ? "RSA" : "EC");
    if (isRsa) {
      generator.initialize(RSA_BITS);
    } else {
      generator.initialize(model instanceof ECKey key ? key.getParams() : new ECGenParameterSpec("secp256r1"));
    }
    return generator.generateKeyPair();
  }

  TlsFiles files() {
    return new TlsFiles(() -> identity, () -> identity, () -> trusted, null, false);
  }

  /// For connections to the throw-away cluster. A new context resumes no session, so it makes a full handshake.
  public SSLContext newClientContext() throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      TrustManager verifier = new Verifier(trusted::checkServer, trusted.certificates());
      context.init(new KeyManager[] {new ShownIdentity(identity)}, new TrustManager[] {verifier}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }
}
