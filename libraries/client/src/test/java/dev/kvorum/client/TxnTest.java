package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TxnTest {
  @Test
  void laterCallsAddToABranch() {
    Put a = Put.of("a", "1");
    Put b = Put.of("b", "2");
    Txn txn = Txn.of(a).otherwise(b).then(b).otherwise(a);
    assertThat(txn.success()).containsExactly(a, b);
    assertThat(txn.failure()).containsExactly(b, a);
  }
}
