package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Delete;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.recipes.ServiceDiscovery;
import dev.kvorum.recipes.ServiceInstance;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// `ServiceDiscovery`, with the rules of [ViewWorkload]. The writers store instances as Go does, and invalid values.
final class DiscoveryWorkload extends ViewWorkload<List<String>> {
  private static final String INVALID = "not JSON";
  private static final String BEFORE_ADDRESS = "{\"Op\":0,\"Addr\":\"";
  private static final String AFTER_ADDRESS = "\",\"Metadata\":null}";

  DiscoveryWorkload(String name, RunContext run) {
    super(name, run);
  }

  @Override
  Operation<?> randomWrite() {
    String key = prefix + random.nextInt(4);
    String value = BEFORE_ADDRESS + "host:" + nextNumber() + AFTER_ADDRESS;
    return switch (random.nextInt(8)) {
      case 0 -> Put.of(key, INVALID);
      case 1 -> Put.of(name + ".other/0", value);
      case 2, 3 -> Delete.of(key);
      default -> Put.of(key, value);
    };
  }

  @Override
  View<List<String>> open(Etcd etcd, Consumer<List<String>> listener) {
    ServiceDiscovery discovery = ServiceDiscovery.open(etcd, name);
    discovery.addListener(instances -> listener.accept(describe(instances)));
    return new View<>(discovery, () -> describe(discovery.instances()));
  }

  private List<String> describe(List<ServiceInstance> instances) {
    return instances.stream().map(instance -> prefix + instance.id() + "=" + instance.address()).sorted().toList();
  }

  @Override
  Optional<List<String>> expected(Map<String, KeyValue> state) {
    return Optional.of(
        state.values().stream()
            .filter(key -> !key.text().equals(INVALID))
            .map(key -> key.key().text() + "=" + key.text().replace(BEFORE_ADDRESS, "").replace(AFTER_ADDRESS, ""))
            .toList());
  }

  @Override
  boolean isInvalid(Map<String, KeyValue> state) {
    return state.values().stream().anyMatch(key -> key.text().equals(INVALID));
  }
}
