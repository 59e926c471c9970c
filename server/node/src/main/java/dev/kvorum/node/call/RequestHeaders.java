package dev.kvorum.node.call;

import org.jspecify.annotations.Nullable;

/// The headers of a call, and the meaning that etcd gives to some of them.
@FunctionalInterface
public interface RequestHeaders {
  /// The last value of a header, or null. `name` is in lower case.
  @Nullable String metadata(String name);

  default @Nullable String token() {
    String token = metadata("token");
    return token == null ? metadata("authorization") : token;
  }

  default boolean requiresLeader() {
    return "true".equals(metadata("hasleader"));
  }

  default String clientApiVersion() {
    String version = metadata("client-api-version");
    return version == null ? "unknown" : version;
  }
}
