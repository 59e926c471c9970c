package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.api.tls.Verifier;
import dev.kvorum.server.config.ServerConfig.Discovery;
import dev.kvorum.server.config.ServerConfig.Tls;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// TLS to the discovery service. Its files are read once: only a first start asks that service.
public final class DiscoveryTls {
  private DiscoveryTls() {}

  /// @param endpoint with or without a scheme; without one, the other flags tell whether TLS is spoken. As in
  ///     etcd's client, every endpoint uses TLS if the first one in `settings` does
  /// @param host that the certificate must name. grpc-java cannot tell it, since it does not split `my_host:2379`
  /// @return null for plain HTTP/2
  /// @throws IOException when a file cannot be used, and says which
  public static @Nullable SslContext to(String endpoint, String host, Discovery settings) throws IOException {
    boolean given = !settings.certFile().isEmpty() || !settings.keyFile().isEmpty();
    boolean wanted =
        given || !settings.caFile().isEmpty() || !settings.insecureTransport() || settings.insecureSkipTlsVerify();
    boolean required = isTls(endpoint) || !settings.endpoints().isEmpty() && isTls(settings.endpoints().getFirst());
    if (!required && (hasScheme(endpoint, "http:") || !wanted)) {
      return null;
    }
    ProcessTls.beforeHandshakes();
    SslContextBuilder context = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
    if (given) {
      context.keyManager(new ShownIdentity(shown(settings)));
    }
    return context.trustManager(new Verifier(rule(host, settings))).build();
  }

  private static boolean isTls(String endpoint) {
    return hasScheme(endpoint, "https:") || hasScheme(endpoint, "unixs:");
  }

  private static boolean hasScheme(String endpoint, String scheme) {
    return endpoint.regionMatches(true, 0, scheme, 0, scheme.length());
  }

  /// The certificate and key that `settings` name.
  public static Identity shown(Discovery settings) throws IOException {
    Tls files = new Tls(settings.certFile(), settings.keyFile(), "", "", "", "", false, false, List.of(), List.of());
    return TlsFiles.read(files).shown().get();
  }

  private static Verifier.Rule rule(String host, Discovery settings) throws IOException {
    if (settings.insecureSkipTlsVerify()) {
      return (_, _) -> {};
    }
    Authorities trusted =
        settings.caFile().isEmpty() ? Authorities.ofSystem() : TlsFiles.authorities(settings.caFile()).get();
    return (chain, _) -> trusted.checkServer(chain, host);
  }
}
