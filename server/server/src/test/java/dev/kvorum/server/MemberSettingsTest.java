package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.config.AutoCompaction;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.StartRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberSettingsTest {
  private static MemberConfig settings(String... words) {
    StartRequest request = Arguments.read("etcd", List.of(words), Map.of(), () -> "");
    return MemberSettings.of(((StartRequest.Serve) request).config());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1h", "-5ns", "0s"})
  void historyIsKeptForNoNegativeTime(String retention) {
    MemberConfig member = settings("--auto-compaction-mode=periodic", "--auto-compaction-retention=" + retention);
    assertThat(member.compaction().auto()).isInstanceOf(AutoCompaction.Off.class);
  }
}
