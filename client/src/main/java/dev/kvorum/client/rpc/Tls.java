package dev.kvorum.client.rpc;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.api.tls.ServerName;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.TlsFailure;
import dev.kvorum.api.tls.Verifier;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// What a client has for TLS: whom it believes, and what it shows of itself.
///
/// The files are read for each connection, so that what replaces them counts from the next one on. A pipe is read
/// only once.
///
/// @param authorities a PEM file; null for those that this machine trusts
/// @param certificate a PEM file; null to show none
/// @param key of the certificate, in PEM as PKCS#8, PKCS#1 or SEC1
/// @param verifies false to take any server for the right one
public record Tls(
    @Nullable Path authorities, @Nullable Path certificate, @Nullable Path key, boolean verifies) {
  /// Shows nothing, and believes whom this machine does.
  public static final Tls USUAL = new Tls(null, null, null, true);

  private static final int PATIENCE_MILLIS = 10_000;

  /// Tries the files out.
  ///
  /// @throws IOException in the words of etcd's client when one cannot be used
  public void check() throws IOException {
    context().getProtocol();
  }

  private SSLContext context() throws IOException {
    KeyManager[] shown = null;
    if (certificate != null || key != null) {
      if (certificate == null || key == null) {
        throw new IOException(
            "KeyFile and CertFile must both be present[key: " + textOf(key) + ", cert: " + textOf(certificate) + "]");
      }
      shown = new KeyManager[] {new ShownIdentity(Identity.of(PemFiles.read(certificate), PemFiles.read(key)))};
    }
    Verifier.Rule rule = (chain, host) -> {};
    if (verifies) {
      rule = (authorities == null ? Authorities.ofSystem() : Authorities.of(PemFiles.read(authorities)))::checkServer;
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(shown, new TrustManager[] {new Verifier(rule)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("tls: " + e.getMessage(), e);
    }
  }

  private static String textOf(@Nullable Path file) {
    return file == null ? "" : file.toString();
  }

  /// Shakes hands with the server at the other end of `plain`. @param host what its certificate must speak for
  Line secure(Socket plain, String host) throws IOException {
    SSLContext context;
    try {
      if (host.isEmpty() && verifies) {
        throw new IOException("tls: either ServerName or InsecureSkipVerify must be specified in the tls.Config");
      }
      context = context();
    } catch (IOException e) {
      throw new IOException("transport: authentication handshake failed: " + e.getMessage(), e);
    }
    try {
      String peer = host.isEmpty() ? "localhost" : host; // without a name the JDK would look one up
      Socket below = new TlsTransport(plain);
      SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(below, peer, plain.getPort(), true);
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
      parameters.setApplicationProtocols(new String[] {"h2"});
      parameters.setServerNames(ServerName.of(host));
      socket.setSSLParameters(parameters);
      plain.setSoTimeout(PATIENCE_MILLIS);
      socket.startHandshake();
      plain.setSoTimeout(0);
      return new Line(socket.getInputStream(), socket.getOutputStream(), true, plain);
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException("transport: authentication handshake failed: " + TlsFailure.textOf(e), e);
    }
  }
}
