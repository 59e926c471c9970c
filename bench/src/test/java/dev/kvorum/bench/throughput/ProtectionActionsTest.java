package dev.kvorum.bench.throughput;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProtectionActionsTest {
  private final ProtectionActions actions = new ProtectionActions();

  private static String metrics(String spills, String refusals) {
    return """
        # TYPE kvorum_protection_actions_total counter
        kvorum_protection_actions_total{protection="spill"} %s
        kvorum_protection_actions_total{protection="refusal"} %s
        kvorum_protection_actions_total{protection="disconnect"} 0
        kvorum_memory_budget_refusals_total 7
        """
        .formatted(spills, refusals);
  }

  @Test
  void theCountsOfARowAreSummedByNameWithoutZeros() {
    actions.add("put", metrics("1e+06", "0"));
    actions.add("put", metrics("2", "3"));
    actions.add("range", metrics("0", "0"));
    assertThat(actions.text()).isEqualTo("\nprotection actions:\n- put: refusal 3, spill 1000002\n- range: none\n");
  }

  @Test
  void aServerWithoutTheMetricIsLeftOut() {
    actions.add("put", "etcd_server_has_leader 1\n");
    assertThat(actions.text()).isEmpty();
  }
}
