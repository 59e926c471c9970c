package dev.kvorum.api.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Judges the certificates of the other side of a handshake, by rules that the JDK adds nothing to.
public final class Verifier extends X509ExtendedTrustManager {
  private final Rule rule;
  private final Function<RefusedCertificate, CertificateException> wrapRefusal;
  private final X509Certificate[] authorities;

  /// What a chain must fulfil.
  @FunctionalInterface
  public interface Rule {
    /// @param chain the peer's own certificate first
    /// @param host the dialled host; null for an incoming connection
    /// @throws CertificateException with the message for the log
    void check(List<X509Certificate> chain, @Nullable String host) throws CertificateException;
  }

  /// @param authorities sent to the peer, which may use them to choose its certificate
  public Verifier(Rule rule, X509Certificate... authorities) {
    this(rule, refusal -> refusal, authorities);
  }

  private Verifier(
      Rule rule, Function<RefusedCertificate, CertificateException> wrapRefusal, X509Certificate[] authorities) {
    this.rule = rule;
    this.wrapRefusal = wrapRefusal;
    this.authorities = authorities;
  }

  /// The same rules, for a library that chooses its alert by the type of the exception.
  ///
  /// @param wrap must keep the refusal as the cause
  public Verifier refusingWith(Function<RefusedCertificate, CertificateException> wrap) {
    return new Verifier(rule, wrap, authorities);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
      throws CertificateException {
    checkClient(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
      throws CertificateException {
    checkServer(chain, engine == null ? null : engine.getPeerHost());
  }

  private void checkClient(X509Certificate[] chain) throws CertificateException {
    try {
      rule.check(List.of(chain), null);
    } catch (CertificateException e) {
      throw wrapRefusal.apply(e instanceof RefusedCertificate refusal ? refusal : new RefusedCertificate(chain[0], e));
    }
  }

  /// As in Go, a server is never told the reason.
  private void checkServer(X509Certificate[] chain, @Nullable String host) throws CertificateException {
    try {
      rule.check(List.of(chain), host);
    } catch (CertificateException e) {
      throw wrapRefusal.apply(new RefusedCertificate(chain[0], e));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
      throws CertificateException {
    checkClient(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable Socket socket)
      throws CertificateException {
    checkServer(chain, socket instanceof SSLSocket secured ? secured.getHandshakeSession().getPeerHost() : null);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checkClient(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checkServer(chain, null);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.clone();
  }
}
