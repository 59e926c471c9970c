package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.config.AutoCompaction;
import dev.kvorum.member.config.MemberConfig;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberSettingsTest {
  private static MemberConfig settings(String... words) {
    return MemberSettings.of(TestServer.parse(words));
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1h", "-5ns", "0s"})
  void historyIsKeptForNoNegativeTime(String retention) {
    MemberConfig member = settings("--auto-compaction-mode=periodic", "--auto-compaction-retention=" + retention);
    assertThat(member.compaction().auto()).isInstanceOf(AutoCompaction.Off.class);
  }
}
