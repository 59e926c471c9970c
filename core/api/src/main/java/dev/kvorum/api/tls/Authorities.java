package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.Provider;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The trusted root certificates: those of a CA file, or those of the machine. Any thread.
public final class Authorities {
  private static final String FAILED = "tls: failed to verify certificate: ";

  private static @Nullable Authorities system;

  /// Certificates in DER. A machine has over a hundred, and a handshake parses only those that it needs.
  private final Map<ByteBuffer, Set<ByteBuffer>> bySubject = new HashMap<>();

  private final Map<ByteBuffer, Namesakes> parsed = new ConcurrentHashMap<>();
  private final List<X509Certificate> advertised;

  /// The roots with one subject.
  ///
  /// @param malformed the errors of those that Go would not parse
  record Namesakes(List<ChainLink> usable, List<String> malformed) {}

  private Authorities(List<byte[]> roots, List<X509Certificate> advertised) {
    this.advertised = advertised;
    for (byte[] root : roots) {
      try {
        List<Der> fields = CertificateFields.signedFields(root);
        ByteBuffer subject = ByteBuffer.wrap(fields.get(CertificateFields.issuerIndex(fields) + 2).encoded());
        bySubject.computeIfAbsent(subject, none -> new LinkedHashSet<>()).add(ByteBuffer.wrap(root));
      } catch (IOException malformed) {
        continue; // as in Go, one bad certificate does not disable the machine's trust store
      }
    }
  }

  /// @param file in PEM; blocks other than certificates are skipped
  /// @throws IOException when the file has no certificate
  public static Authorities of(byte[] file) throws IOException {
    List<Pem> blocks =
        Pem.blocksOf(file).stream()
            .filter(block -> block.label().endsWith(Pem.CERTIFICATE)) // OpenSSL also writes TRUSTED and X509 before it
            .map(block -> new Pem(Pem.CERTIFICATE, block.encrypted(), block.content()))
            .toList();
    if (blocks.isEmpty()) {
      throw new IOException("x509: there is no certificate of an authority");
    }
    return new Authorities(blocks.stream().map(Pem::content).toList(), Pem.certificates(blocks));
  }

  /// Those that programs on this machine trust when nothing else is said. Read once.
  public static synchronized Authorities ofSystem() throws IOException {
    Authorities known = system;
    if (known == null) {
      known = ofSystem(System.getenv());
      system = known;
    }
    return known;
  }

  /// Reads the machine's trust store now.
  ///
  /// @param variables the environment, in which `SSL_CERT_FILE` and `SSL_CERT_DIR` count
  public static Authorities ofSystem(Map<String, String> variables) throws IOException {
    return new Authorities(SystemRoots.read(variables), List.of());
  }

  /// Those that a client may choose its certificate by. As in Go, a server does not list the machine's roots.
  public X509Certificate[] certificates() {
    return advertised.toArray(X509Certificate[]::new);
  }

  /// @throws CertificateException with Go's message, when the chain is not currently trusted for a client
  public void checkClient(List<X509Certificate> chain) throws CertificateException {
    check(chain, ChainSearch.CLIENT, null);
  }

  /// @param host that was dialled
  /// @throws CertificateException with Go's message, when the chain is not currently trusted for a server at `host`
  public void checkServer(List<X509Certificate> chain, @Nullable String host) throws CertificateException {
    checkServer(chain, host, null);
  }

  /// @param provider verifies the signatures whose algorithms it has; null for the JDK's providers
  public void checkServer(List<X509Certificate> chain, @Nullable String host, @Nullable Provider provider)
      throws CertificateException {
    check(chain, ChainSearch.SERVER, provider);
    String name = host == null ? "" : host;
    SubjectNames names = SubjectNames.of(chain.get(0));
    if (names.isEmpty() && !SubjectNames.isAddress(name) && name.equals(SubjectNames.commonName(chain.get(0)))) {
      throw new CertificateException(FAILED + "x509: certificate relies on legacy Common Name field, use SANs instead");
    }
    try {
      names.check(name);
    } catch (CertificateException e) {
      throw new CertificateException(FAILED + e.getMessage(), e);
    }
  }

  private void check(List<X509Certificate> shown, ByteBuffer usage, @Nullable Provider provider)
      throws CertificateException {
    Objection objection;
    try {
      List<ChainLink> links = new ArrayList<>();
      for (X509Certificate certificate : shown) {
        links.add(ChainLink.of(certificate));
      }
      objection =
          new ChainSearch(this, links.subList(1, links.size()), usage, Instant.now(), provider).objection(links.get(0));
    } catch (IOException e) {
      throw new CertificateException("tls: failed to parse certificate: x509: " + e.getMessage(), e);
    }
    if (objection != null) {
      CertificateException why = new CertificateException(FAILED + "x509: " + objection.text());
      throw new RefusedCertificate(shown.get(0), objection.reason(), why);
    }
  }

  /// The roots with exactly this encoded subject.
  Namesakes named(ByteBuffer subject) {
    return bySubject.containsKey(subject) ? parsed.computeIfAbsent(subject, this::parse) : parse(subject);
  }

  private Namesakes parse(ByteBuffer subject) {
    Namesakes roots = new Namesakes(new ArrayList<>(), new ArrayList<>());
    for (ByteBuffer root : bySubject.getOrDefault(subject, Set.of())) {
      try {
        roots.usable().add(ChainLink.of(CertificateParser.parse(root.array())));
      } catch (IOException | CertificateException e) {
        roots.malformed().add(String.valueOf(e.getMessage()));
      }
    }
    return roots;
  }
}
