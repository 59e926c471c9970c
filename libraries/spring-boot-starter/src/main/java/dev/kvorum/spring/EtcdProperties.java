package dev.kvorum.spring;

import dev.kvorum.client.rpc.Endpoints;
import dev.kvorum.client.rpc.SettingText;
import dev.kvorum.recipes.SnapshotFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/// The `etcd.*` properties.
///
/// @param endpoints Members of the cluster, each as host:port or as a URL.
/// @param user User name for the login.
/// @param password Password of the user.
/// @param tokenFile File with a token of an outside issuer, instead of a password. It is read again when it changes.
/// @param timeout Time limit of a request, including its retries.
/// @param namespace Prefix that the client adds to all keys, including those of imports and locks.
/// @param cacheFile Local file that keeps the last imports and instances, for a start while etcd is unavailable.
@ConfigurationProperties("etcd")
record EtcdProperties(
    @DefaultValue("localhost:2379") List<String> endpoints,
    @Nullable String user,
    @Nullable String password,
    @Nullable String tokenFile,
    @DefaultValue("15s") String timeout,
    @Nullable String namespace,
    @Nullable String cacheFile,
    @DefaultValue Ssl ssl,
    @DefaultValue KeepAlive keepAlive,
    @DefaultValue Config config,
    @DefaultValue Health health,
    @DefaultValue Locks locks,
    @DefaultValue Leader leader) {
  /// @param bundle Name of an SSL bundle, instead of the PEM files. New connections use a reloaded bundle.
  /// @param caCertificate PEM file or classpath: resource of the trusted authorities. The default is the system's.
  /// @param certificate PEM file or classpath: resource of the client certificate. Each new connection reads it.
  /// @param privateKey PEM file or classpath: resource of the key of the client certificate.
  record Ssl(
      @Nullable String bundle,
      @Nullable String caCertificate,
      @Nullable String certificate,
      @Nullable String privateKey) {}

  /// @param time Idle time after which the client pings a member. At least 10 seconds are used. Zero for no pings.
  /// @param timeout Time without a response to a ping after which the client closes the connection.
  record KeepAlive(@DefaultValue("10s") String time, @DefaultValue("6s") String timeout) {}

  /// @param profileSeparator Text between an imported location and the name of a profile.
  /// @param format What an imported prefix holds: key-value (a key for each property), yaml or properties.
  /// @param dataKey Name of the key with the document, if the format is yaml or properties.
  /// @param failFast Whether the start fails without etcd even if all imports are optional.
  record Config(
      @DefaultValue("-") String profileSeparator,
      @DefaultValue("key-value") Format format,
      @DefaultValue("data") String dataKey,
      @DefaultValue("false") boolean failFast,
      @DefaultValue Watch watch) {}

  enum Format {
    KEY_VALUE,
    YAML,
    PROPERTIES
  }

  /// @param enabled Whether imported properties follow the changes in etcd.
  record Watch(@DefaultValue("true") boolean enabled) {}

  /// @param timeout Time limit of the health check.
  record Health(@DefaultValue("2s") String timeout) {}

  /// @param prefix Prefix of the keys of the lock registry.
  /// @param ttl Time after which etcd releases the lock of a process that has stopped.
  record Locks(@DefaultValue("locks/") String prefix, @DefaultValue("10s") String ttl) {}

  /// @param role Name of the election. If it is set, the application campaigns and publishes leader events.
  /// @param id What other participants see of this instance. The default is the process ID and the host name.
  /// @param prefix Prefix of the keys of the election.
  /// @param ttl Time after which another instance replaces a leader that has stopped.
  record Leader(
      @Nullable String role,
      @Nullable String id,
      @DefaultValue("leaders/") String prefix,
      @DefaultValue("10s") String ttl) {}

  static EtcdProperties of(Environment environment) {
    return Binder.get(environment).bindOrCreate("etcd", EtcdProperties.class);
  }

  /// Opens the file of `etcd.cache-file`.
  Optional<SnapshotFile> openCacheFile(Consumer<String> warnings) {
    List<String> sorted = Endpoints.split(endpoints).stream().sorted().toList();
    String source = sorted + (StringUtils.hasLength(namespace) ? " with the namespace " + namespace : "");
    return Optional.ofNullable(cacheFile)
        .map(SettingText::trim)
        .filter(path -> !path.isEmpty())
        .map(path -> SnapshotFile.open(Path.of(path), source, warnings));
  }

  /// Checks run after the binding, because Spring Boot reports a failed constructor with the value that it bound last.
  /// That value can be the password.
  static void require(boolean isValid, String property, @Nullable Object value, String reason) {
    if (!isValid) {
      throw new InvalidConfigurationPropertyValueException(property, value, reason);
    }
  }

  /// Durations are bound as text, because Spring Boot refuses the quotes and line breaks that an env file leaves.
  static Duration duration(String property, String text) {
    try {
      return DurationStyle.detectAndParse(SettingText.trim(text));
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigurationPropertyValueException(
          property, text, "Expected a duration such as 250ms, 5s or PT1M30S.");
    }
  }

  static Duration positive(String property, String text) {
    Duration value = duration(property, text);
    require(value.compareTo(Duration.ZERO) > 0, property, value, "The duration must be positive.");
    return value;
  }

  /// Omits the password.
  @Override
  public String toString() {
    return "EtcdProperties[endpoints=" + endpoints + ", user=" + user + "]";
  }
}
