package dev.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.StartRequest;
import java.util.List;
import java.util.Map;

/// Configurations as operators write them.
final class Flags {
  private Flags() {}

  static ServerConfig config(String... words) {
    StartRequest request = Arguments.read("etcd", List.of(words), Map.of(), () -> "");
    assertThat(request).isInstanceOf(StartRequest.Serve.class);
    return ((StartRequest.Serve) request).config();
  }
}
