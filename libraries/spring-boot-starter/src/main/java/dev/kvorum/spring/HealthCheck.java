package dev.kvorum.spring;

import static dev.kvorum.spring.EtcdProperties.positive;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Keys;
import dev.kvorum.client.RequestException;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// Checks that the cluster has a quorum, and that no follower of the application is behind.
final class HealthCheck {
  private static final System.Logger LOG = System.getLogger(EtcdHealthAutoConfiguration.class.getName());

  private final Keys keys;
  private final Followers followers;

  HealthCheck(Etcd etcd, EtcdProperties properties, Followers followers) {
    this.keys = etcd.withTimeout(positive("etcd.health.timeout", properties.health().timeout())).keys();
    this.followers = followers;
  }

  /// The details of the indicator, which is `UP` without any.
  Map<String, String> problems() {
    Map<String, String> problems = new LinkedHashMap<>();
    read().ifPresent(failure -> problems.put("error", failure.getClass().getName() + ": " + failure.getMessage()));
    followers.all().forEach(
        (label, reason) -> reason.get().ifPresent(why -> problems.put(label, "behind: " + why.getMessage())));
    return problems;
  }

  /// A linearizable read needs a quorum. A member checks the permission after the quorum has answered, so a denied read
  /// shows a healthy cluster, too.
  private Optional<RuntimeException> read() {
    try {
      keys.get("health");
      return Optional.empty();
    } catch (RuntimeException e) {
      if (e instanceof RequestException refusal && refusal.code() == GrpcCode.PERMISSION_DENIED) {
        return Optional.empty();
      }
      LOG.log(Level.WARNING, "The health check of etcd failed: " + e);
      return Optional.of(e);
    }
  }
}
