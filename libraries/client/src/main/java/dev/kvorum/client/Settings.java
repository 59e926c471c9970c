package dev.kvorum.client;

import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.client.rpc.Credentials;
import dev.kvorum.client.rpc.Endpoints;
import dev.kvorum.client.rpc.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// How a client reaches its cluster.
///
/// ```java
/// Settings.of("https://a:2379", "https://b:2379").user("app", password).timeout(Duration.ofSeconds(5))
/// ```
///
/// @param endpoints each `host:port` or a URL, or several of these separated by commas. White space and quotes around
///     them are ignored. If the first endpoint has the scheme `https` or `unixs`, all connections use TLS
/// @param tls the trusted CAs and the client certificate for TLS endpoints; null for the defaults
/// @param credentials null for none
/// @param patience the timeout of each request, including its retries
/// @param learnsMembers whether the client also discovers and uses the cluster's other members
public record Settings(
    List<String> endpoints,
    @Nullable Tls tls,
    @Nullable Credentials credentials,
    Duration patience,
    boolean learnsMembers) {
  private static final Duration PATIENCE = Duration.ofSeconds(15);
  /// Practically no limit. A deadline this far ahead still fits into nanoseconds.
  private static final Duration TIMEOUT_MAX = Duration.ofDays(3_650);

  public Settings {
    endpoints = Endpoints.split(endpoints);
    if (patience.isZero() || patience.isNegative()) {
      throw new IllegalArgumentException("patience must be more than " + patience);
    }
  }

  public static Settings of(String... endpoints) {
    return new Settings(List.of(endpoints), null, null, PATIENCE, false);
  }

  /// Logs in with a password, and again whenever the token has expired.
  public Settings user(String name, String password) {
    return as(Objects.requireNonNull(name, "name"), Objects.requireNonNull(password, "password"));
  }

  /// Like [#user(String, String)], for a password that changes. Each login asks the supplier. If it throws or
  /// needs more than three seconds, or if the cluster refuses the new password, the client uses the last accepted one.
  public Settings user(String name, Supplier<String> password) {
    Objects.requireNonNull(name, "name");
    return user(() -> name, password);
  }

  /// Like [#user(String, Supplier)], for credentials whose user name also changes.
  public Settings user(Supplier<String> name, Supplier<String> password) {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(password, "password");
    Supplier<Credentials.Password> source =
        () -> new Credentials.Password(
            Objects.requireNonNull(name.get(), "no user"), Objects.requireNonNull(password.get(), "no password"));
    return new Settings(endpoints, tls, new Credentials.Supplied(source), patience, learnsMembers);
  }

  /// Logs in with the token in a file, such as a projected service-account token of Kubernetes. A client in use reads
  /// the file again each second. The members need `--auth-identity-file`.
  public Settings tokenFile(Path file) {
    Objects.requireNonNull(file, "file");
    Credentials token = new Credentials.Supplied(() -> new Credentials.Password("", tokenIn(file)), true);
    return new Settings(endpoints, tls, token, patience, learnsMembers);
  }

  private static String tokenIn(Path file) {
    try {
      String token = new String(PemFiles.read(file), StandardCharsets.UTF_8).replace("\uFEFF", "").strip();
      if (token.isEmpty()) {
        throw new IOException(file + " is empty");
      }
      return token;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the token file: " + e.getMessage(), e);
    }
  }

  /// The time limit of each request, including its retries. The default is 15 seconds.
  public Duration timeout() {
    return patience;
  }

  /// Sets the time limit of each request, including its retries.
  ///
  /// @throws IllegalArgumentException unless the timeout is positive
  public Settings timeout(Duration timeout) {
    return within(checkedTimeout(timeout));
  }

  static Duration checkedTimeout(Duration timeout) {
    if (timeout.isZero() || timeout.isNegative()) {
      throw new IllegalArgumentException("the timeout must be positive, but is " + timeout);
    }
    return timeout.compareTo(TIMEOUT_MAX) > 0 ? TIMEOUT_MAX : timeout;
  }

  /// Verifies servers with the CA certificates in this PEM file, instead of the system's. The file is read again for
  /// each connection.
  public Settings caCertificate(Path file) {
    return trusting(Objects.requireNonNull(file, "file"));
  }

  /// Presents a client certificate. Both files are PEM, and are read again for each connection.
  public Settings clientCertificate(Path certificate, Path key) {
    return showing(Objects.requireNonNull(certificate, "certificate"), Objects.requireNonNull(key, "key"));
  }

  /// Takes the trusted certificates and the client certificate from an initialized context. Whatever its trust manager
  /// accepts, the server's certificate must have the endpoint's host as a subject alternative name.
  ///
  /// @throws IllegalArgumentException together with [#caCertificate] or [#clientCertificate]
  /// @throws IllegalStateException if the context is not initialized
  public Settings sslContext(SSLContext context) {
    return sslContext(() -> context);
  }

  /// Like [#sslContext(SSLContext)], for certificates that change. The supplier is asked now, and for each connection.
  /// If it throws later, the connection uses the last context.
  public Settings sslContext(Supplier<SSLContext> contexts) {
    Tls before = tls == null ? Tls.USUAL : tls;
    return encryptedBy(
        new Tls(before.authorities(), before.certificate(), before.key(), true, new LastValidContext(contexts)));
  }

  /// Reads the member list every minute, and also uses the advertised client URLs of all voting members.
  public Settings discoverMembers() {
    return learningMembers();
  }

  /// The same as [#user(String, String)].
  public Settings as(String user, String password) {
    return new Settings(endpoints, tls, new Credentials.Password(user, password), patience, learnsMembers);
  }

  /// The same as [#caCertificate].
  public Settings trusting(Path authorities) {
    Tls before = tls == null ? Tls.USUAL : tls;
    return encryptedBy(
        new Tls(authorities, before.certificate(), before.key(), before.verifies(), before.sslContext()));
  }

  /// The same as [#clientCertificate].
  public Settings showing(Path certificate, Path key) {
    Tls before = tls == null ? Tls.USUAL : tls;
    return encryptedBy(new Tls(before.authorities(), certificate, key, before.verifies(), before.sslContext()));
  }

  private Settings encryptedBy(Tls next) {
    return new Settings(endpoints, next, credentials, patience, learnsMembers);
  }

  /// The same as [#timeout(Duration)].
  public Settings within(Duration limit) {
    return new Settings(endpoints, tls, credentials, limit, learnsMembers);
  }

  /// The same as [#discoverMembers].
  public Settings learningMembers() {
    return new Settings(endpoints, tls, credentials, patience, true);
  }

  /// @throws IllegalArgumentException if every endpoint is malformed
  ClusterSettings cluster() {
    Endpoints.requireUsable(endpoints);
    return ClusterSettings.of(endpoints).withTls(tls).withCredentials(credentials);
  }
}
