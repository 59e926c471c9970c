package dev.kvorum.ctl;

import dev.kvorum.api.tls.CertificateParser;
import dev.kvorum.client.rpc.Tls;
import dev.kvorum.client.rpc.TlsLibrary;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// TLS 1.3 by Conscrypt, which is BoringSSL. In a new JVM, the JDK's TLS takes three times as long as the rest of a
/// command. The JDK still makes every connection that Conscrypt cannot make in the same way.
final class NativeTls implements TlsLibrary {
  /// Set by `bin/etcdctl` unless the user has configured the JDK's TLS. It also tells the JVM where the library is.
  private static final String ENABLED_PROPERTY = "kvorum.tls.native";

  private static boolean isInstalled;

  /// Null until the library is loaded, and if it cannot be loaded.
  private @Nullable Provider provider;

  private boolean isLoadTried;

  /// So that a server logs only one failed handshake of Conscrypt for each command.
  private volatile boolean hasFailed;

  private NativeTls() {}

  /// Prepares this process for TLS. The library is loaded by another thread, while the caller parses certificates.
  static synchronized void install() {
    if (isInstalled) {
      return;
    }
    isInstalled = true;
    if (!Boolean.getBoolean(ENABLED_PROPERTY)) {
      CertificateParser.install();
      return;
    }
    NativeTls library = new NativeTls();
    Tls.prefer(library);
    Thread.ofPlatform().daemon().name("TLS library").start(library::load);
  }

  /// Conscrypt would silently omit a certificate with another type of key, and a server name without a dot.
  static boolean supports(@Nullable String keyAlgorithm, @Nullable String serverName) {
    return (keyAlgorithm == null || keyAlgorithm.equals("RSA") || keyAlgorithm.equals("EC"))
        && (serverName == null || serverName.contains(".") || serverName.equals("localhost"));
  }

  @Override
  public @Nullable Provider provider(@Nullable PrivateKey key, @Nullable String serverName) {
    return !hasFailed && supports(key == null ? null : key.getAlgorithm(), serverName) ? load() : null;
  }

  @Override
  public void handshakeFailed() {
    hasFailed = true;
  }

  @Override
  public void prepareJdk() {
    CertificateParser.install(); // it loads all of the JDK's providers, so Conscrypt's handshakes do without it
  }

  private synchronized @Nullable Provider load() {
    if (!isLoadTried) {
      isLoadTried = true;
      try {
        provider = SSLContext.getInstance("TLS", new Services()).getProvider();
      } catch (NoSuchAlgorithmException | LinkageError unavailable) {
        return null; // the archive has no library for this platform
      }
    }
    return provider;
  }

  /// The services of Conscrypt that a client needs. Conscrypt's own provider takes 18 ms to register all of them.
  private static final class Services extends Provider {
    private static final long serialVersionUID = 1L;

    Services() {
      super("Conscrypt", "1", "TLS 1.3 and the signatures of certificates");
      add("SSLContext", "TLS", "OpenSSLContextImpl$TLSv13");
      for (String digest : List.of("SHA256", "SHA384", "SHA512")) {
        add("Signature", digest + "withECDSA", "OpenSSLSignature$" + digest + "ECDSA");
        add("Signature", digest + "withRSA", "OpenSSLSignature$" + digest + "RSA");
      }
    }

    private void add(String type, String algorithm, String className) {
      putService(new Service(this, type, algorithm, "org.conscrypt." + className, null, null));
    }
  }
}
