package dev.kvorum.recipefaults.workload;

import dev.kvorum.client.Delete;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.recipes.LiveConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `LiveConfig` of two numbers, with the rules of [ViewWorkload]. The writers change one number or both, or store an
/// invalid value.
final class ConfigurationWorkload extends ViewWorkload<List<Integer>> {
  private static final String INVALID = "not a number";

  ConfigurationWorkload(String name, RunContext run) {
    super(name, run);
  }

  @Override
  Operation<?> randomWrite() {
    String key = prefix + (oneIn(2) ? "a" : "b");
    String value = Integer.toString(nextNumber());
    return switch (random.nextInt(6)) {
      case 0 -> Put.of(key, INVALID);
      case 1 -> Delete.of(key);
      case 2 -> Put.of(key, value);
      default -> Txn.of(Put.of(prefix + "a", value), Put.of(prefix + "b", value));
    };
  }

  @Override
  View<List<Integer>> open(Etcd etcd, Consumer<List<Integer>> listener) {
    LiveConfig<List<Integer>> config =
        LiveConfig.open(etcd, prefix, values -> List.of(values.getInt("a", 0), values.getInt("b", 0)));
    config.addListener(listener);
    return new View<>(config, config::get);
  }

  @Override
  Optional<List<Integer>> expected(Map<String, KeyValue> state) {
    return isInvalid(state)
        ? Optional.empty()
        : Optional.of(List.of(number(state.get(prefix + "a")), number(state.get(prefix + "b"))));
  }

  private static int number(@Nullable KeyValue key) {
    return key == null ? 0 : Integer.parseInt(key.text());
  }

  @Override
  boolean isInvalid(Map<String, KeyValue> state) {
    return state.values().stream().anyMatch(key -> key.text().equals(INVALID));
  }
}
