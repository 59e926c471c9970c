package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Delete;
import dev.kvorum.client.Operation;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class LiveConfigTest extends RecipeFixture {
  private record Limits(int connections, Duration timeout) {
    Limits {
      if (connections < 1) {
        throw new IllegalArgumentException("too few connections");
      }
    }
  }

  private LiveConfig<Limits> open() {
    return LiveConfig.open(
        etcd, "app/", values -> new Limits(values.getInt("connections", 10), values.getDuration("timeout")));
  }

  @Test
  void aBadValueKeepsTheLastGoodOneAndIsReported() {
    keys.put("app/timeout", "1s\n");
    LiveConfig<Limits> config = open();
    List<String> reported = new CopyOnWriteArrayList<>();
    config.onFailure(failure -> reported.add(((InvalidValueException) failure).key()));

    keys.put("app/connections", "20");
    keys.run(Txn.of(Put.of("app/connections", "many"), Put.of("app/timeout", "2s")));
    keys.put("app/connections", "0");
    settle();
    assertThat(config.get()).isEqualTo(new Limits(20, Duration.ofSeconds(1)));
    assertThat(reported).containsExactly("app/connections", "app/");
    assertThat(config.failure().orElseThrow()).hasMessageContaining("too few connections");

    keys.delete("app/connections");
    settle();
    assertThat(config.get()).isEqualTo(new Limits(10, Duration.ofSeconds(2)));
    assertThat(config.failure()).isEmpty();
  }

  @Test
  void withoutAGoodValueTheStartFails() {
    assertThatThrownBy(this::open).hasMessage("invalid value at \"app/timeout\": the key is missing");
  }

  @Test
  void aListenerGetsOnlyNewValuesOfItsKey() {
    List<Integer> values = new CopyOnWriteArrayList<>();
    LiveConfig.ofKey(etcd, "rate", Integer::parseInt, 1).addListener(values::add);
    for (Operation<?> change : List.of(Put.of("rate", "2\n"), Put.of("rate", "02"), Delete.of("rate"))) {
      settle();
      keys.run(change);
    }
    keys.put("rates", "3");
    settle();
    assertThat(values).containsExactly(1, 2, 1);
  }

  @Test
  void aPrefixWithoutItsSlashDoesNotServeDefaults() {
    keys.put("app/connections", "20");
    assertThatThrownBy(() -> LiveConfig.open(etcd, "app", values -> values.getInt("connections", 10)))
        .hasMessageContaining("lacks its final slash");
  }
}
