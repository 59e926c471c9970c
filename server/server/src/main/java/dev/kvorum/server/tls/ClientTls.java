package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.ServerName;
import dev.kvorum.api.tls.Verifier;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// TLS for outgoing connections: the client certificate and the trusted CAs. Any thread.
public final class ClientTls {
  /// As etcd.
  private static final long HANDSHAKE_SECONDS = 10;

  private final @Nullable TlsFiles files;
  private final ClientRules rules;
  private final TlsContexts contexts;
  private final String serverName;
  private final Handshakes handshakes;
  private final ContextCache cache;

  /// @param files null for no client certificate; if they name no CAs, the system's CAs are trusted
  /// @param rules which etcd also applies to server certificates
  /// @param serverName for which certificates must be valid; empty for the dialled host
  ClientTls(
      @Nullable TlsFiles files,
      ClientRules rules,
      TlsContexts contexts,
      String serverName,
      Handshakes handshakes) {
    this.files = files;
    this.rules = rules;
    this.contexts = contexts;
    this.cache = new ContextCache(contexts.fallback());
    this.serverName = serverName;
    this.handshakes = handshakes;
  }

  /// Runs the TLS handshake on a new connection.
  ///
  /// @param host that was dialled
  /// @return completes on the connection's loop; [dev.kvorum.api.tls.TlsFailure] understands its failures
  public Future<Channel> secure(Channel connection, String host) {
    Promise<Channel> secured = connection.eventLoop().newPromise();
    Executor thread = handshakes.next();
    thread.execute(
        () -> {
          try {
            SslHandler tls = handler(connection, host, thread);
            connection.eventLoop().execute(() -> shake(connection, host, tls, secured));
          } catch (IOException | RuntimeException e) {
            secured.tryFailure(e);
          }
        });
    return secured;
  }

  private SslHandler handler(Channel connection, String host, Executor thread) throws IOException {
    String name = serverName.isEmpty() ? host : serverName;
    return naming(name, current(host).newHandler(connection.alloc(), name, -1, thread));
  }

  /// Makes `tls` send the [ServerName] of `host`.
  static SslHandler naming(String host, SslHandler tls) {
    SSLParameters parameters = tls.engine().getSSLParameters();
    parameters.setServerNames(ServerName.of(host));
    tls.engine().setSSLParameters(parameters);
    return tls;
  }

  private void shake(Channel connection, String host, SslHandler tls, Promise<Channel> secured) {
    tls.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    connection.pipeline().addFirst(tls);
    tls.handshakeFuture()
        .addListener(
            done -> {
              if (done.isSuccess()) {
                secured.trySuccess(connection);
              } else {
                contexts.fallback().handshakeFailed(host, done.cause());
                secured.tryFailure(done.cause());
              }
            });
  }

  private SslContext current(String host) throws IOException {
    if (files == null) {
      Authorities machines = Authorities.ofSystem();
      return cache.get(host, List.of(machines), needsJdk -> make(null, machines, needsJdk));
    }
    Identity shown = files.shownToServers().get();
    if (files.selfSigned()) {
      return cache.get(host, List.of(shown), needsJdk -> make(shown, null, needsJdk));
    }
    Authorities trusted = files.trusted() == null ? Authorities.ofSystem() : files.trusted().get();
    return cache.get(host, List.of(shown, trusted), needsJdk -> make(shown, trusted, needsJdk));
  }

  /// @param trusted null to accept any certificate, as self-signed members need
  private SslContext make(@Nullable Identity shown, @Nullable Authorities trusted, boolean needsJdk)
      throws IOException {
    Verifier.Rule rule = trusted == null ? (chain, host) -> {} : (chain, host) -> check(chain, host, trusted);
    return contexts.forClient(shown, new Verifier(rule), needsJdk);
  }

  private void check(List<X509Certificate> chain, @Nullable String host, Authorities trusted)
      throws CertificateException {
    trusted.checkServer(chain, host);
    rules.check(chain.getFirst());
    contexts.fallback().accepted(chain.getFirst());
  }
}
