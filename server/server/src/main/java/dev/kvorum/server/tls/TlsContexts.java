package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.Verifier;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Makes TLS contexts: with [BoringSsl] if that library can be used and has the ciphers and the key, and with the JDK
/// otherwise.
final class TlsContexts {
  private static final Logger LOG = LoggerFactory.getLogger(TlsContexts.class);

  private final Protocols protocols;
  private final KeyUsageFallback fallback = new KeyUsageFallback();

  TlsContexts(Protocols protocols) {
    this.protocols = protocols;
  }

  KeyUsageFallback fallback() {
    return fallback;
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
  /// @param needsJdk see [KeyUsageFallback]
  SslContext forServer(Identity shown, @Nullable Verifier verifier, ApplicationProtocolConfig alpn, boolean needsJdk)
      throws IOException {
    SslContextBuilder builder =
        SslContextBuilder.forServer(new ShownIdentity(shown))
            .applicationProtocolConfig(alpn)
            .option(OpenSslContextOption.USE_TASKS, false) // the whole handshake runs off the loop
            .clientAuth(verifier == null ? ClientAuth.NONE : ClientAuth.REQUIRE);
    return build(builder, shown, verifier, needsJdk);
  }

  /// @param verifier also checks the host name
  SslContext forClient(@Nullable Identity shown, Verifier verifier, boolean needsJdk) throws IOException {
    SslContextBuilder builder = SslContextBuilder.forClient().endpointIdentificationAlgorithm(null);
    return build(shown == null ? builder : builder.keyManager(new ShownIdentity(shown)), shown, verifier, needsJdk);
  }

  private SslContext build(
      SslContextBuilder builder, @Nullable Identity shown, @Nullable Verifier verifier, boolean needsJdk)
      throws IOException {
    builder.protocols(protocols.versions()).ciphers(protocols.suites(), SupportedCipherSuiteFilter.INSTANCE);
    BoringSsl library;
    try {
      library = boringSsl(shown);
    } catch (IOException announced) {
      return JdkTls.build(builder, shown, verifier);
    }
    return needsJdk ? JdkTls.build(builder, shown, verifier) : library.build(builder, shown, verifier);
  }

  /// @throws IOException with the reason why the JDK's TLS must be used
  private BoringSsl boringSsl(@Nullable Identity shown) throws IOException {
    ProcessTls.beforeHandshakes();
    BoringSsl library = BoringSsl.load();
    if (shown != null && JdkTls.hasRsaPssKey(shown)) {
      throw new IOException("BoringSSL lacks RSA-PSS keys");
    }
    // The certificates of one CA are usually alike, so this also spares the other side a failed handshake.
    if (shown != null && KeyUsageFallback.lacksDigitalSignature(shown.certificate())) {
      throw new IOException(
          "the key usage of " + shown.certificate().getSubjectX500Principal().getName()
              + " lacks digitalSignature; issue the certificate again with it");
    }
    for (String suite : protocols.suites()) {
      if (!OpenSsl.isCipherSuiteAvailable(suite)) {
        throw new IOException("BoringSSL lacks " + suite);
      }
    }
    return library;
  }
}
