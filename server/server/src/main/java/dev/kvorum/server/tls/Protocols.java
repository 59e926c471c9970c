package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.Verifier;
import dev.kvorum.server.config.ServerConfig.Security;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Which versions of TLS are spoken, and with which ciphers: the JDK's names for what the flags give in Go's. Its
/// contexts are [BoringSsl]'s if that library can be used and has the ciphers and the key, and the JDK's otherwise.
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
    List<String> versions = new ArrayList<>();
    if (!security.tlsMin().equals("TLS1.3")) {
      versions.add(TLS12);
    }
    if (!security.tlsMax().equals("TLS1.2")) {
      versions.add(TLS13);
    }
    List<String> suites = new ArrayList<>(versions.contains(TLS13) ? NEWEST : List.of());
    if (versions.contains(TLS12)) {
      suites.addAll(security.cipherSuites().isEmpty() ? USUAL : available(security.cipherSuites(), versions));
    }
    return new Protocols(versions, suites);
  }

  private static List<String> available(List<String> named, List<String> versions) throws IOException {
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
    if (available.isEmpty() && !versions.contains(TLS13)) {
      throw new IOException("tls: none of --cipher-suites can be used with TLS 1.2");
    }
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

  /// Logs which library makes the contexts for this identity.
  void announce(Identity shown) {
    LoggingEventBuilder line = LOG.atInfo();
    try {
      boringSsl(shown);
      line = line.addKeyValue("library", "BoringSSL");
    } catch (IOException unusable) {
      line = line.addKeyValue("library", "JDK").addKeyValue("reason", unusable.getMessage());
    }
    line.log("chose the TLS library");
  }

  /// @param verifier null to ask for no certificate
  SslContext forServer(Identity shown, @Nullable Verifier verifier, ApplicationProtocolConfig alpn) throws IOException {
    SslContextBuilder builder =
        SslContextBuilder.forServer(new ShownIdentity(shown))
            .applicationProtocolConfig(alpn)
            .option(OpenSslContextOption.USE_TASKS, false) // the whole handshake runs off the loop
            .clientAuth(verifier == null ? ClientAuth.NONE : ClientAuth.REQUIRE);
    return build(builder, shown, verifier);
  }

  /// @param verifier also checks the host name
  SslContext forClient(@Nullable Identity shown, Verifier verifier) throws IOException {
    SslContextBuilder builder = SslContextBuilder.forClient().endpointIdentificationAlgorithm(null);
    return build(shown == null ? builder : builder.keyManager(new ShownIdentity(shown)), shown, verifier);
  }

  private SslContext build(SslContextBuilder builder, @Nullable Identity shown, @Nullable Verifier verifier)
      throws IOException {
    builder.protocols(versions).ciphers(suites, SupportedCipherSuiteFilter.INSTANCE);
    BoringSsl library;
    try {
      library = boringSsl(shown);
    } catch (IOException announced) {
      return (verifier == null ? builder : builder.trustManager(verifier)).sslProvider(SslProvider.JDK).build();
    }
    return library.build(builder, shown, verifier);
  }

  /// @throws IOException with the reason why the JDK's TLS must be used
  private BoringSsl boringSsl(@Nullable Identity shown) throws IOException {
    ProcessTls.beforeHandshakes();
    BoringSsl library = BoringSsl.load();
    if (shown != null && shown.key().getAlgorithm().equals("RSASSA-PSS")) {
      throw new IOException("BoringSSL lacks RSA-PSS keys");
    }
    for (String suite : suites) {
      if (!OpenSsl.isCipherSuiteAvailable(suite)) {
        throw new IOException("BoringSSL lacks " + suite);
      }
    }
    return library;
  }
}
