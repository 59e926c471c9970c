package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Who may vouch for others: the certificates of a CA file, or those that the machine trusts.
public final class Authorities {
  /// Where Linux distributions keep what their machines trust, as Go looks for it.
  private static final List<String> SYSTEM_FILES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/pki/tls/cacert.pem",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/cert.pem");

  private static @Nullable Authorities system;

  private final List<X509Certificate> trusted;

  private Authorities(List<X509Certificate> trusted) {
    this.trusted = trusted;
  }

  private static Authorities ofTheJdk() throws IOException {
    try {
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init((KeyStore) null);
      return new Authorities(List.of(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()));
    } catch (GeneralSecurityException e) {
      throw new IOException("x509: " + e.getMessage(), e);
    }
  }

  /// @param file in PEM; anything but certificates is passed over
  /// @throws IOException when there are none: nobody could be let in
  public static Authorities of(byte[] file) throws IOException {
    List<X509Certificate> certificates = Pem.certificates(Pem.blocksOf(file));
    if (certificates.isEmpty()) {
      throw new IOException("x509: there is no certificate of an authority");
    }
    return new Authorities(certificates);
  }

  /// Those that programs on this machine trust when nothing else is said. Read once.
  public static synchronized Authorities ofSystem() throws IOException {
    Authorities known = system;
    if (known == null) {
      String named = System.getenv("SSL_CERT_FILE");
      Stream<String> files = named == null ? SYSTEM_FILES.stream() : Stream.of(named);
      Optional<Path> file = files.map(Path::of).filter(Files::isReadable).findFirst();
      known = file.isEmpty() ? ofTheJdk() : of(Files.readAllBytes(file.get()));
      system = known;
    }
    return known;
  }

  /// Those that a client may choose its certificate by.
  public X509Certificate[] certificates() {
    return trusted.toArray(X509Certificate[]::new);
  }

  /// @throws CertificateException in Go's words when nobody vouches for it, now and for a client
  public void checkClient(List<X509Certificate> chain) throws CertificateException {
    check(chain, TrustPath.CLIENT);
  }

  /// @param host that was dialled
  /// @throws CertificateException in Go's words when nobody vouches for it, now and as a server, or for another host
  public void checkServer(List<X509Certificate> chain, @Nullable String host) throws CertificateException {
    check(chain, TrustPath.SERVER);
    try {
      SubjectNames.of(chain.get(0)).check(String.valueOf(host));
    } catch (CertificateException e) {
      throw new CertificateException("tls: failed to verify certificate: " + e.getMessage(), e);
    }
  }

  /// One way that holds is enough: an authority may have been renewed, with the old certificate still in the file.
  private void check(List<X509Certificate> chain, String usage) throws CertificateException {
    String why = "certificate signed by unknown authority";
    for (X509Certificate authority : trusted) {
      TrustPath path = TrustPath.find(chain, authority);
      if (path != null) {
        why = path.objection(usage);
        if (why == null) {
          return;
        }
      }
    }
    why = chain.stream().map(TrustPath::untimely).filter(Objects::nonNull).findFirst().orElse(why);
    throw new CertificateException("tls: failed to verify certificate: x509: " + why);
  }
}
