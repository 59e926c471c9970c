package dev.kvorum.server.tls;

import dev.kvorum.server.config.ServerConfig.Security;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which versions of TLS are spoken, and with which ciphers: the JDK's names for what the flags give in Go's.
///
/// @param suites the best first
record Protocols(List<String> versions, List<String> suites) {
  private static final Logger LOG = LoggerFactory.getLogger(Protocols.class);

  private static final String TLS12 = "TLSv1.2";
  private static final String TLS13 = "TLSv1.3";

  /// Of TLS 1.3, where they cannot be chosen: Go has all of them, always.
  private static final List<String> NEWEST =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /// Of TLS 1.2 unless some are named, as Go has them.
  private static final List<String> USUAL =
      List.of(
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
          "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA");

  /// @throws IOException when none of the ciphers that were named can be had
  static Protocols of(Security security) throws IOException {
    boolean hasTls13 = !security.tlsMax().equals("TLS1.2");
    List<String> suites = new ArrayList<>(hasTls13 ? NEWEST : List.of());
    List<String> versions = new ArrayList<>();
    if (!security.tlsMin().equals("TLS1.3")) {
      List<String> older = security.cipherSuites().isEmpty() ? USUAL : available(security.cipherSuites());
      if (!older.isEmpty()) {
        versions.add(TLS12);
        suites.addAll(older);
      } else if (hasTls13) { // with an empty list, BoringSSL would use its default suites
        LOG.warn("none of --cipher-suites can be used with TLS 1.2, so only TLS 1.3 is offered");
      } else {
        throw new IOException("tls: none of --cipher-suites can be used with TLS 1.2");
      }
    }
    if (hasTls13) {
      versions.add(TLS13);
    }
    return new Protocols(versions, suites);
  }

  private static List<String> available(List<String> named) throws IOException {
    Set<String> known = Set.of(theJdks());
    List<String> available = new ArrayList<>();
    for (String name : named) {
      String suite = name.endsWith("CHACHA20_POLY1305") ? name + "_SHA256" : name;
      if (known.contains(suite)) {
        available.add(suite);
      } else {
        LOG.atWarn().addKeyValue("cipher-suite", name).log("this cipher suite is too weak to be offered");
      }
    }
    available.removeAll(NEWEST);
    return available;
  }

  /// Those that its policy leaves.
  private static String[] theJdks() throws IOException {
    try {
      return SSLContext.getDefault().getDefaultSSLParameters().getCipherSuites();
    } catch (NoSuchAlgorithmException e) {
      throw new IOException("tls: " + e.getMessage(), e);
    }
  }
}
