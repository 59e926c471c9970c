package dev.kvorum.client;

import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.client.rpc.Credentials;
import dev.kvorum.client.rpc.Endpoints;
import dev.kvorum.client.rpc.Tls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a client reaches its cluster.
///
/// ```java
/// Settings.of("https://a:2379", "https://b:2379").as("app", password).within(Duration.ofSeconds(5))
/// ```
///
/// @param endpoints each `host:port` or a URL, or several of these separated by commas. If the first endpoint has the
///     scheme `https` or `unixs`, all connections use TLS
/// @param tls whom it believes, and what it shows, where endpoints are encrypted; null for what is usual
/// @param credentials null for none
/// @param patience for each request with all its repeats
/// @param learnsMembers whether members that are not among the endpoints are found out from the cluster, and used
public record Settings(
    List<String> endpoints,
    @Nullable Tls tls,
    @Nullable Credentials credentials,
    Duration patience,
    boolean learnsMembers) {
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  public Settings {
    endpoints = Endpoints.split(endpoints);
    if (patience.isZero() || patience.isNegative()) {
      throw new IllegalArgumentException("patience must be more than " + patience);
    }
  }

  public static Settings of(String... endpoints) {
    return new Settings(List.of(endpoints), null, null, PATIENCE, false);
  }

  /// Logs in, and again whenever the token has run out.
  public Settings as(String user, String password) {
    return new Settings(endpoints, tls, new Credentials.Password(user, password), patience, learnsMembers);
  }

  /// Believes servers by the authorities in this PEM file, and not by those that the machine trusts.
  public Settings trusting(Path authorities) {
    Tls before = tls == null ? Tls.USUAL : tls;
    return encryptedBy(new Tls(authorities, before.certificate(), before.key(), before.verifies()));
  }

  /// Shows this certificate to servers. Both files are PEM, and read anew for each connection.
  public Settings showing(Path certificate, Path key) {
    Tls before = tls == null ? Tls.USUAL : tls;
    return encryptedBy(new Tls(before.authorities(), certificate, key, before.verifies()));
  }

  private Settings encryptedBy(Tls next) {
    return new Settings(endpoints, next, credentials, patience, learnsMembers);
  }

  public Settings within(Duration limit) {
    return new Settings(endpoints, tls, credentials, limit, learnsMembers);
  }

  /// Uses all members by the URLs they advertise to clients; those must be good from here.
  public Settings learningMembers() {
    return new Settings(endpoints, tls, credentials, patience, true);
  }

  /// @throws IllegalArgumentException if every endpoint is malformed
  ClusterSettings cluster() {
    Endpoints.requireUsable(endpoints);
    return ClusterSettings.of(endpoints).withTls(tls).withCredentials(credentials);
  }
}
