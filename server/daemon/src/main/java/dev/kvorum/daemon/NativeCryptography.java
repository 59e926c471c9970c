package dev.kvorum.daemon;

import dev.kvorum.server.tls.ProcessTls;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import org.conscrypt.Conscrypt;
import org.jspecify.annotations.Nullable;

/// Conscrypt's code for the algorithms that the JDK runs many times slower without its optimizing compiler: the hash of
/// snapshots and backups, the backup's encryption, the signatures of certificates and tokens, and the records of the
/// JDK's own TLS, as to S3.
///
/// The native library is loaded at the first use. If that fails, the JDK's next provider takes over.
final class NativeCryptography extends Provider {
  private static final long serialVersionUID = 1L;

  NativeCryptography() {
    super("KvorumConscrypt", "1", "SHA-256, AES-GCM and signatures by BoringSSL");
    add("MessageDigest", "SHA-256", "OpenSSLMessageDigestJDK$SHA256");
    add("Cipher", "AES/GCM/NoPadding", "OpenSSLAeadCipherAES$GCM");
    for (String digest : List.of("SHA256", "SHA384", "SHA512")) {
      add("Signature", digest + "withECDSA", "OpenSSLSignature$" + digest + "ECDSA");
      add("Signature", digest + "withRSA", "OpenSSLSignature$" + digest + "RSA");
    }
  }

  /// Makes it the first provider of this process, if the launcher has asked for native libraries.
  static void install() {
    if (ProcessTls.isNative()) {
      Security.insertProviderAt(new NativeCryptography(), 1);
    }
  }

  private void add(String type, String algorithm, String className) {
    putService(
        new Service(this, type, algorithm, "org.conscrypt." + className, null, null) {
          @Override
          public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
            if (!Conscrypt.isAvailable()) {
              throw new NoSuchAlgorithmException("Conscrypt's native library cannot be loaded");
            }
            return super.newInstance(parameter);
          }
        });
  }
}
