package dev.kvorum.client.rpc;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.api.tls.ServerName;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.api.tls.TlsFailure;
import dev.kvorum.api.tls.Verifier;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// A client's TLS settings: the trusted CAs and the client certificate.
///
/// The files are read for each connection, so replaced files apply from the next connection on. A pipe is read only
/// once.
///
/// @param authorities a PEM file; null for the system's CAs
/// @param certificate a PEM file; null for no client certificate
/// @param key of the certificate, in PEM as PKCS#8, PKCS#1 or SEC1
/// @param verifies false to accept any server certificate
/// @param sslContext the application's replacement for the files, or null; each connection asks it
public record Tls(
    @Nullable Path authorities, @Nullable Path certificate, @Nullable Path key, boolean verifies,
    @Nullable Supplier<SSLContext> sslContext) {
  /// No client certificate, and the system's CAs.
  public static final Tls USUAL = new Tls(null, null, null, true);

  private static final int PATIENCE_MILLIS = 10_000;
  private static final String FAILED = "transport: authentication handshake failed: ";

  private static volatile @Nullable TlsLibrary library;

  /// The content of the files.
  ///
  /// @param roots null to take any server for the right one
  private record Material(@Nullable Identity identity, @Nullable Authorities roots) {}

  public Tls {
    if (sslContext != null && (authorities != null || certificate != null || key != null)) {
      throw new IllegalArgumentException("an SSLContext cannot be combined with certificate files");
    }
  }

  public Tls(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key, boolean verifies) {
    this(authorities, certificate, key, verifies, null);
  }

  /// Makes all connections try `preferred` first. The setting is process-wide, so only Kvorum's own programs may call
  /// this method, and not the client library.
  public static void prefer(TlsLibrary preferred) {
    library = preferred;
  }

  /// Tries the files out.
  ///
  /// @throws IOException in the words of etcd's client when one cannot be used
  public void check() throws IOException {
    read();
  }

  private Material read() throws IOException {
    Identity identity = null;
    if (certificate != null || key != null) {
      if (certificate == null || key == null) {
        throw new IOException(
            "KeyFile and CertFile must both be present[key: " + textOf(key) + ", cert: " + textOf(certificate) + "]");
      }
      identity = Identity.ofClient(PemFiles.read(certificate), PemFiles.read(key));
    }
    if (!verifies) {
      return new Material(identity, null);
    }
    return new Material(
        identity, authorities == null ? Authorities.ofSystem() : Authorities.of(PemFiles.read(authorities)));
  }

  private static String textOf(@Nullable Path file) {
    return file == null ? "" : file.toString();
  }

  /// Runs the TLS handshake with the server at the other end of `plain`.
  ///
  /// @param host for which its certificate must be valid
  /// @param triesLibrary false to use the JDK in any case
  /// @return null if the handshake of a [TlsLibrary] has failed, which leaves `plain` unusable
  @Nullable Line secure(Socket plain, String host, boolean triesLibrary) throws IOException {
    if (sslContext != null) {
      return secure(plain, host, sslContext.get());
    }
    Material material;
    try {
      if (host.isEmpty() && verifies) {
        throw new IOException("tls: either ServerName or InsecureSkipVerify must be specified in the tls.Config");
      }
      material = read();
    } catch (IOException e) {
      throw new IOException(FAILED + e.getMessage(), e);
    }
    TlsLibrary preferred = library;
    Provider provider = null;
    if (preferred != null) {
      PrivateKey secret = material.identity == null ? null : material.identity.key();
      provider = triesLibrary ? preferred.provider(secret, serverName(host)) : null;
      if (provider == null) {
        preferred.prepareJdk();
      }
    }
    try {
      return line(shakeHands(plain, host, context(material, host, provider), provider == null, "h2"), plain);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      if (preferred != null && provider != null && !(e instanceof SocketTimeoutException)) {
        preferred.handshakeFailed();
        return null;
      }
      throw new IOException(FAILED + TlsFailure.textOf(e), e);
    }
  }

  /// The JDK leaves the check of the host to the trust manager, and an application's trust manager may omit it.
  private Line secure(Socket plain, String host, SSLContext context) throws IOException {
    try {
      SSLSocket socket = shakeHands(plain, host, context, true, "h2");
      SubjectNames.of((X509Certificate) socket.getSession().getPeerCertificates()[0]).check(host);
      return line(socket, plain);
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(FAILED + TlsFailure.textOf(e), e);
    }
  }

  /// Uses the files and the JDK. Without ALPN, a server expects HTTP/1.
  SSLSocket secureForHttp1(Socket plain, String host) throws IOException {
    TlsLibrary preferred = library;
    if (preferred != null) {
      preferred.prepareJdk();
    }
    try {
      return shakeHands(plain, host, context(read(), host, null), true);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(FAILED + TlsFailure.textOf(e), e);
    }
  }

  private static @Nullable String serverName(String host) {
    List<SNIServerName> names = ServerName.of(host);
    return names.isEmpty() ? null : ((SNIHostName) names.get(0)).getAsciiName();
  }

  /// @param provider null for the JDK's
  private static SSLContext context(Material material, String host, @Nullable Provider provider)
      throws GeneralSecurityException {
    Authorities roots = material.roots;
    Verifier.Rule rule =
        roots == null ? (chain, peer) -> {} : (chain, peer) -> roots.checkServer(chain, host, provider);
    KeyManager[] shown =
        material.identity == null ? new KeyManager[0] : new KeyManager[] {new ShownIdentity(material.identity)};
    SSLContext context = provider == null ? SSLContext.getInstance("TLS") : SSLContext.getInstance("TLS", provider);
    context.init(shown, new TrustManager[] {new Verifier(rule)}, null);
    return context;
  }

  private SSLSocket shakeHands(Socket plain, String host, SSLContext context, boolean isJdk, String... protocols)
      throws IOException {
    // Without a peer, the JDK would look a name up. A library would send the peer as the server name.
    String peer = host.isEmpty() ? "localhost" : host;
    if (!isJdk) {
      peer = Objects.requireNonNullElse(serverName(host), "");
    }
    Socket below = new TlsTransport(plain);
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(below, peer, plain.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    // In TLS 1.2, implementations differ in the cipher suites and signature algorithms that they accept.
    if (sslContext == null) {
      parameters.setProtocols(isJdk ? new String[] {"TLSv1.3", "TLSv1.2"} : new String[] {"TLSv1.3"});
    }
    parameters.setApplicationProtocols(protocols);
    parameters.setServerNames(ServerName.of(host));
    socket.setSSLParameters(parameters);
    plain.setSoTimeout(PATIENCE_MILLIS);
    socket.startHandshake();
    plain.setSoTimeout(0);
    return socket;
  }

  private static Line line(SSLSocket socket, Socket plain) throws IOException {
    return new Line(socket.getInputStream(), socket.getOutputStream(), true, plain);
  }
}
