package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CallHeadersTest {
  @Test
  void aTimeoutHasEightDigitsAtMostAndIsNeverShorterThanAsked() {
    assertThat(CallHeaders.timeout(1)).isEqualTo("1n");
    assertThat(CallHeaders.timeout(Duration.ofSeconds(5).toNanos())).isEqualTo("5000000u");
    assertThat(CallHeaders.timeout(Duration.ofSeconds(5).toNanos() + 1)).isEqualTo("5000001u");
    assertThat(CallHeaders.timeout(Duration.ofDays(1).toNanos())).isEqualTo("86400000m");
    assertThat(CallHeaders.timeout(Long.MAX_VALUE)).isEqualTo("2562048H");
  }
}
