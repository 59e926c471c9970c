package dev.kvorum.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/// Where the `Etcd` bean connects. A bean of this type replaces the properties `etcd.endpoints`, `etcd.user`,
/// `etcd.password` and `etcd.ssl.*`. Imports are read before beans exist, so they use only the details of
/// [EmbeddedEtcd].
@FunctionalInterface
public interface EtcdConnectionDetails extends ConnectionDetails {
  /// Each as `host:port` or as a URL.
  List<String> getEndpoints();

  default @Nullable String getUser() {
    return null;
  }

  default @Nullable String getPassword() {
    return null;
  }

  /// Null for the system's authorities and no client certificate.
  default @Nullable SslBundle getSslBundle() {
    return null;
  }
}
