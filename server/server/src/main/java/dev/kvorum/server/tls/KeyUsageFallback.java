package dev.kvorum.server.tls;

import dev.kvorum.api.tls.TlsFailure;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The hosts that need the JDK's TLS, because a certificate of theirs lacks the key usage `digitalSignature`. Go
/// ignores the key usage of a peer. BoringSSL refuses such a certificate, and has no option for that. Any thread.
///
/// A host is known only after a failed handshake. That handshake is not authenticated, so it must not change the
/// library for other hosts.
final class KeyUsageFallback {
  private static final Logger LOG = LoggerFactory.getLogger(KeyUsageFallback.class);
  private static final int ENTRIES_MAX = 16_384;

  private final SequencedSet<String> hosts = new LinkedHashSet<>();
  private final SequencedSet<BigInteger> loggedSerials = new LinkedHashSet<>();

  /// A certificate without the extension may be used for anything.
  static boolean lacksDigitalSignature(X509Certificate certificate) {
    boolean[] usage = certificate.getKeyUsage();
    return usage != null && !usage[0];
  }

  synchronized boolean needsJdk(String host) {
    return hosts.contains(host);
  }

  /// Call it before the host learns of the failure, because it may connect again at once.
  void handshakeFailed(String host, Throwable why) {
    if (TlsFailure.isAboutKeyUsage(why)) {
      add(hosts, host);
    }
  }

  /// BoringSSL does not show the certificate that it refuses, so the next handshake names it.
  void accepted(X509Certificate certificate) {
    if (ProcessTls.isNative()
        && lacksDigitalSignature(certificate)
        && add(loggedSerials, certificate.getSerialNumber())) {
      LOG.atWarn()
          .addKeyValue("subject", certificate.getSubjectX500Principal().getName())
          .addKeyValue("serial", certificate.getSerialNumber().toString(16))
          .addKeyValue("hint", "issue it again with keyUsage=digitalSignature; until then, the first handshake with"
              + " each host can fail, and the later ones are slower")
          .log("the key usage of a certificate lacks digitalSignature");
    }
  }

  /// @return false if the entry was there
  private synchronized <T> boolean add(SequencedSet<T> entries, T entry) {
    boolean isNew = entries.add(entry);
    if (entries.size() > ENTRIES_MAX) {
      entries.removeFirst();
    }
    return isNew;
  }
}
