package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.RefusedCertificate;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.Verifier;
import dev.kvorum.env.Linux;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslCertificateException;
import io.netty.handler.ssl.OpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import io.netty.util.internal.PlatformDependent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/// TLS by BoringSSL, through Netty's `tcnative`. The JDK's TLS is fast only after the optimizing compiler has worked on
/// it, which takes a cold member seconds and never happens in a small one.
final class BoringSsl {
  /// They set the [SignatureScheme]s. `tcnative` contains these functions of BoringSSL's API, but has no bindings.
  private static final String SET_ACCEPTED = "SSL_CTX_set_verify_algorithm_prefs";

  private static final String SET_SIGNING = "SSL_CTX_set_signing_algorithm_prefs";

  // Results of a verification. BoringSSL sends the alerts "expired", "unknown CA" and "bad certificate" for them.
  private static final int X509_V_ERR_CERT_HAS_EXPIRED = 10;
  private static final int X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY = 20;
  private static final int X509_V_ERR_CERT_REJECTED = 28;

  private static final Verifier UNUSED =
      new Verifier(
          (chain, host) -> {
            throw new CertificateException("no certificate was requested");
          });

  private static @Nullable BoringSsl loaded;

  private final Linux.ArrayFunction setAccepted;
  private final Linux.ArrayFunction setSigning;

  private BoringSsl(Linux.ArrayFunction setAccepted, Linux.ArrayFunction setSigning) {
    this.setAccepted = setAccepted;
    this.setSigning = setSigning;
  }

  /// Loads the library from a directory in `java.library.path`, unless it is loaded.
  ///
  /// @throws IOException with the reason why it cannot be used
  static synchronized BoringSsl load() throws IOException {
    if (!ProcessTls.isNative()) {
      throw new IOException(
          "KVORUM_JAVA_OPTS sets jdk.tls.*, javax.net.*, java.security.properties or kvorum.tls.native,"
              + " or this Java is not that of a Linux archive");
    }
    if (loaded == null) {
      Linux linux = Linux.find().orElseThrow(() -> new IOException("native TLS needs Linux on amd64 or arm64"));
      if (!OpenSsl.isAvailable()) {
        throw new IOException(String.valueOf(OpenSsl.unavailabilityCause()));
      }
      loaded = new BoringSsl(linux.findFunction(file(), SET_ACCEPTED), linux.findFunction(file(), SET_SIGNING));
    }
    return loaded;
  }

  private static Path file() throws IOException {
    String name = System.mapLibraryName("netty_tcnative_linux_" + PlatformDependent.normalizedArch());
    return Stream.of(System.getProperty("java.library.path").split(":"))
        .map(directory -> Path.of(directory, name))
        .filter(Files::exists)
        .findFirst()
        .orElseThrow(() -> new IOException(name + " is not in java.library.path"));
  }

  /// @param verifier null for a server that asks for no certificate
  @SuppressWarnings("deprecation") // there is no other way to the pointer
  SslContext build(SslContextBuilder builder, @Nullable Identity shown, @Nullable Verifier verifier)
      throws IOException {
    if (shown != null) {
      KeyManagerFactory keys = new KeyManagerFactoryWrapper(ShownIdentity.ofAnyType(shown));
      builder.keyManager(new OpenSslCachingX509KeyManagerFactory(keys)); // or each handshake would parse the key
    }
    // Without a trust manager, Netty would load the system's trust store.
    builder.trustManager((verifier == null ? UNUSED : verifier).refusingWith(BoringSsl::withAlert));
    OpenSslContext context = (OpenSslContext) builder.sslProvider(SslProvider.OPENSSL).build();
    if (setAccepted.call(context.sslCtxPointer(), SignatureScheme.numbers()) != 1
        || setSigning.call(context.sslCtxPointer(), SignatureScheme.numbers()) != 1) {
      throw new IOException("tls: BoringSSL refuses the signature algorithms");
    }
    // As in Go, sessions are resumed from tickets, which take no memory here.
    context.sessionContext().setSessionCacheEnabled(false);
    context.sessionContext().setTicketKeys();
    return context;
  }

  private static CertificateException withAlert(RefusedCertificate why) {
    int result =
        switch (why.reason()) {
          case UNKNOWN_AUTHORITY -> X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY;
          case EXPIRED -> X509_V_ERR_CERT_HAS_EXPIRED;
          case OTHER -> X509_V_ERR_CERT_REJECTED;
        };
    return new OpenSslCertificateException(why.getMessage(), why, result);
  }
}
