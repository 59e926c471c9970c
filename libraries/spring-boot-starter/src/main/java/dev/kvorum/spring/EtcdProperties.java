package dev.kvorum.spring;

import dev.kvorum.client.rpc.SettingText;
import java.io.File;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.convert.DurationStyle;

/// The `etcd.*` properties.
///
/// @param endpoints Members of the cluster, each as host:port or as a URL.
/// @param user User name for the login.
/// @param password Password of the user.
/// @param timeout Time limit of a request, including its retries.
/// @param namespace Prefix that the client adds to all keys, including those of imports and locks.
@ConfigurationProperties("etcd")
record EtcdProperties(
    @DefaultValue("localhost:2379") List<String> endpoints,
    @Nullable String user,
    @Nullable String password,
    @DefaultValue("15s") String timeout,
    @Nullable String namespace,
    @DefaultValue Ssl ssl,
    @DefaultValue KeepAlive keepAlive,
    @DefaultValue HealthCheck health,
    @DefaultValue Locks locks) {
  /// @param bundle Name of an SSL bundle, instead of the PEM files.
  /// @param caCertificate PEM file of the trusted certificate authorities.
  /// @param certificate PEM file of the client certificate.
  /// @param privateKey PEM file of the key of the client certificate.
  record Ssl(
      @Nullable String bundle, @Nullable File caCertificate, @Nullable File certificate, @Nullable File privateKey) {}

  /// @param time Idle time after which the client pings a member. At least 10 seconds are used. Zero for no pings.
  /// @param timeout Time without a response to a ping after which the client closes the connection.
  record KeepAlive(@DefaultValue("10s") String time, @DefaultValue("6s") String timeout) {}

  /// @param timeout Time limit of the health check.
  record HealthCheck(@DefaultValue("2s") String timeout) {}

  /// @param prefix Prefix of the keys of the lock registry.
  /// @param ttl Time after which etcd releases the lock of a process that has stopped.
  record Locks(@DefaultValue("locks/") String prefix, @DefaultValue("10s") String ttl) {}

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
