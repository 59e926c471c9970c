package dev.kvorum.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.GrpcCode;
import org.junit.jupiter.api.Test;

class RetryRulesTest {
  @Test
  void afterTheDeadlineOfAMemberOnlyARepeatableCallIsRepeated() {
    CallException late = new CallException(GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded", true);

    assertThat(RetryRules.allow("etcdserverpb.Maintenance/Alarm", false, late, 1)).isTrue();
    assertThat(RetryRules.allow("etcdserverpb.Maintenance/Alarm", true, late, 1)).isFalse();
    assertThat(RetryRules.allow("etcdserverpb.KV/Put", false, late, 1)).isFalse();
  }
}
