package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.Verifier;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The certificate that a port presents, and its requirements for clients.
final class ServerTls {
  private final TlsFiles files;
  private final ClientRules rules;
  private final TlsContexts contexts;
  private final List<String> applications;
  private final ContextCache cache;
  /// That of the newest context. Null if the port asks for no certificate.
  private volatile @Nullable Verifier verifier;

  /// @param applications offered by ALPN, the best first; empty for none
  ServerTls(TlsFiles files, ClientRules rules, TlsContexts contexts, List<String> applications) {
    this.files = files;
    this.rules = rules;
    this.contexts = contexts;
    this.cache = new ContextCache(contexts.fallback());
    this.applications = List.copyOf(applications);
  }

  KeyUsageFallback fallback() {
    return contexts.fallback();
  }

  /// For the next handshake with a client on `host`. May read files, when they have changed.
  SslContext current(String host) throws IOException {
    Identity shown = files.shown().get();
    Authorities trusted = files.trusted() == null ? null : files.trusted().get();
    RevokedSerials revoked = files.revoked() == null ? null : files.revoked().get();
    return cache.get(host, Arrays.asList(shown, trusted, revoked), needsJdk -> make(shown, trusted, revoked, needsJdk));
  }

  /// Checks the client of a complete handshake, unless the engine has done so. An engine resumes a session without a
  /// check, although a certificate of its chain may have expired since.
  void checkClient(ServerHandshake complete) throws IOException {
    Verifier current = verifier;
    if (current != null && !complete.hasCheckedClient()) {
      Certificate[] shown = complete.engine().getSession().getPeerCertificates();
      try {
        current.checkClientTrusted(Arrays.copyOf(shown, shown.length, X509Certificate[].class), "");
      } catch (CertificateException refused) {
        throw new SSLException(refused);
      }
    }
  }

  private SslContext make(
      Identity shown, @Nullable Authorities trusted, @Nullable RevokedSerials revoked, boolean needsJdk)
      throws IOException {
    if (trusted == null) {
      return contexts.forServer(shown, null, alpn(), needsJdk);
    }
    Verifier.Rule rule = new LastAcceptedChain((chain, host) -> check(chain, trusted, revoked), InstantSource.system());
    Verifier.Rule noted =
        (chain, host) -> {
          rule.check(chain, host);
          ServerHandshake.noteAcceptedChain();
        };
    Verifier made = new Verifier(noted, trusted.certificates());
    verifier = made;
    return contexts.forServer(shown, made, alpn(), needsJdk);
  }

  private void check(List<X509Certificate> chain, Authorities trusted, @Nullable RevokedSerials revoked)
      throws CertificateException {
    trusted.checkClient(chain);
    rules.check(chain.getFirst());
    if (revoked != null) {
      revoked.check(chain);
    }
    fallback().accepted(chain.getFirst());
  }

  private ApplicationProtocolConfig alpn() {
    return applications.isEmpty()
        ? ApplicationProtocolConfig.DISABLED
        : new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            applications);
  }
}
