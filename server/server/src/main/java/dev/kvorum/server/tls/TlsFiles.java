package dev.kvorum.server.tls;

import dev.kvorum.api.doctor.Certificate;
import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.server.config.GoPath;
import dev.kvorum.server.config.ServerConfig.Tls;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.server.metrics.Reloadable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The TLS files of one kind of port. Each part may read its files again when they have changed.
///
/// @param shown the certificate for incoming connections
/// @param shownToServers the certificate for outgoing connections
/// @param trusted the CAs; null when none is configured
/// @param revoked null when there is no revocation list
/// @param selfSigned whether the members use self-signed certificates
record TlsFiles(
    ReloadedFiles<Identity> shown,
    ReloadedFiles<Identity> shownToServers,
    @Nullable Supplier<Authorities> trusted,
    @Nullable ReloadedFiles<RevokedSerials> revoked,
    boolean selfSigned) {
  private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);

  /// @throws IOException when one of the files cannot be used, and says which
  static TlsFiles read(Tls tls) throws IOException {
    ReloadedFiles<Identity> shown = identity(tls.certFile(), tls.keyFile());
    return new TlsFiles(
        shown,
        tls.clientCertFile().isEmpty() ? shown : identity(tls.clientCertFile(), tls.clientKeyFile()),
        authorities(tls),
        tls.crlFile().isEmpty()
            ? null
            : new ReloadedFiles<>(paths(tls.crlFile()), contents -> RevokedSerials.of(contents.getFirst())),
        false);
  }

  /// For a self-signed certificate. Every peer is accepted, as in etcd.
  static TlsFiles selfSigned(SelfSigned made) throws IOException {
    ReloadedFiles<Identity> shown = identity(made.certificate().toString(), made.key().toString());
    return new TlsFiles(shown, shown, null, null, true);
  }

  /// @param isOfPeers whether the flags are those of the peer port
  List<Reloadable> reloadables(boolean isOfPeers) {
    String prefix = isOfPeers ? "peer-" : "";
    List<Reloadable> all = new ArrayList<>(List.of(new Reloadable(prefix + "cert-file", shown::error)));
    if (!shownToServers.equals(shown)) {
      all.add(new Reloadable(prefix + "client-cert-file", shownToServers::error));
    }
    if (trusted instanceof ReloadedFiles<?> file) {
      all.add(new Reloadable(prefix + "trusted-ca-file", file::error));
    }
    if (revoked != null) {
      all.add(new Reloadable(isOfPeers ? "peer-crl-file" : "client-crl-file", revoked::error));
    }
    return all;
  }

  /// The validity of the shown certificate, and of the CA if `tls` names a file.
  List<Certificate> certificates(Tls tls, String purpose, String authorityPurpose) {
    List<X509Certificate> chain = shown.get().chain();
    Certificate own = Certificate.ofChain(purpose, tls.certFile(), chain);
    List<X509Certificate> authorities = trusted == null ? List.of() : List.of(trusted.get().certificates());
    return authorities.isEmpty()
        ? List.of(own)
        : List.of(own, Certificate.ofAuthority(authorityPurpose, tls.trustedCaFile(), authorities, chain));
  }

  private static ReloadedFiles<Identity> identity(String certificate, String key) throws IOException {
    return new ReloadedFiles<>(
            paths(certificate, key),
            contents -> {
              Identity identity = Identity.of(contents.get(0), contents.get(1));
              warnOfTime(certificate, identity.certificate());
              return identity;
            });
  }

  /// A certificate outside its validity period is still used, as in etcd, because peers may not check the time.
  private static void warnOfTime(String file, X509Certificate certificate) {
    Instant now = Instant.now();
    if (now.isBefore(certificate.getNotBefore().toInstant()) || now.isAfter(certificate.getNotAfter().toInstant())) {
      LOG.atWarn()
          .addKeyValue("cert-file", file)
          .addKeyValue("not-before", certificate.getNotBefore().toInstant().toString())
          .addKeyValue("not-after", certificate.getNotAfter().toInstant().toString())
          .log("this certificate has expired or is not yet valid; others will refuse it");
    }
  }

  private static @Nullable Supplier<Authorities> authorities(Tls tls) throws IOException {
    if (!tls.trustedCaFile().isEmpty()) {
      return authorities(tls.trustedCaFile());
    }
    if (tls.clientCertAuth()) {
      Authorities system = Authorities.ofSystem();
      return () -> system;
    }
    return null;
  }

  static Supplier<Authorities> authorities(String file) throws IOException {
    return new ReloadedFiles<>(paths(file), contents -> Authorities.of(contents.getFirst()));
  }

  private static List<Path> paths(String... names) throws IOException {
    List<Path> paths = new ArrayList<>();
    for (String name : names) {
      try {
        paths.add(GoPath.of(name));
      } catch (ValueException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
    return paths;
  }
}
