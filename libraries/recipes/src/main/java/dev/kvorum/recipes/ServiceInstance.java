package dev.kvorum.recipes;

import java.util.Map;
import java.util.Objects;

/// One instance of a service.
///
/// @param id unique within the service; the key is the service's name, a slash and the ID
/// @param address usually `host:port`
/// @param metadata Go programs can store any JSON here. A member that is not a string appears as its JSON text, and
///     metadata that is not an object appears under the name `value`.
public record ServiceInstance(String id, String address, Map<String, String> metadata) {
  public ServiceInstance {
    Objects.requireNonNull(id, "id");
    Names.require(address, "the address");
    metadata = Map.copyOf(metadata);
  }

  /// With the address as its ID, and without metadata.
  public static ServiceInstance of(String address) {
    return new ServiceInstance(address, address, Map.of());
  }

  public ServiceInstance withMetadata(Map<String, String> next) {
    return new ServiceInstance(id, address, next);
  }
}
