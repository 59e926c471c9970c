package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.client.rpc.Tls;
import dev.kvorum.env.NativeText;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.ServerConfig.Discovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// TLS to the discovery service, and from the gRPC proxy to the members.
public final class DiscoveryTls {
  private DiscoveryTls() {}

  /// @param endpoint with or without a scheme; without one, the other flags tell whether TLS is spoken. As in
  ///     etcd's client, every endpoint uses TLS if the first one in `settings` does
  public static boolean isUsed(String endpoint, Discovery settings) {
    boolean wanted =
        hasIdentity(settings)
            || !settings.caFile().isEmpty()
            || !settings.insecureTransport()
            || settings.insecureSkipTlsVerify();
    boolean required = isTls(endpoint) || !settings.endpoints().isEmpty() && isTls(settings.endpoints().getFirst());
    return required || wanted && !hasScheme(endpoint, "http:");
  }

  /// Checks the files now. The client reads them only when it connects, and that is retried without end.
  ///
  /// @throws IOException when a file cannot be used, and says which
  public static Tls forClient(Discovery settings) throws IOException {
    ProcessTls.beforeHandshakes();
    if (hasIdentity(settings)) {
      shown(settings);
    }
    boolean verifies = !settings.insecureSkipTlsVerify();
    if (verifies) {
      trusted(settings);
    }
    return new Tls(
        verifies ? path(settings.caFile()) : null, path(settings.certFile()), path(settings.keyFile()), verifies);
  }

  private static @Nullable Path path(String name) {
    return name.isEmpty() ? null : NativeText.path(name);
  }

  private static boolean isTls(String endpoint) {
    return hasScheme(endpoint, "https:") || hasScheme(endpoint, "unixs:");
  }

  private static boolean hasScheme(String endpoint, String scheme) {
    return endpoint.regionMatches(true, 0, scheme, 0, scheme.length());
  }

  public static boolean hasIdentity(Discovery settings) {
    return !settings.certFile().isEmpty() || !settings.keyFile().isEmpty();
  }

  /// The certificate and key that `settings` name.
  public static Identity shown(Discovery settings) throws IOException {
    ServerConfig.Tls files =
        new ServerConfig.Tls(
            settings.certFile(), settings.keyFile(), "", "", "", "", false, false, List.of(), List.of());
    return TlsFiles.read(files).shown().get();
  }

  /// The authorities that `settings` name, else those of this machine.
  public static Authorities trusted(Discovery settings) throws IOException {
    return settings.caFile().isEmpty() ? Authorities.ofSystem() : TlsFiles.authorities(settings.caFile()).get();
  }
}
