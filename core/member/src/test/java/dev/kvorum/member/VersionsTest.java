package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Starts on directories whose cluster was being downgraded.
class VersionsTest {
  @TempDir Path directory;

  @BeforeEach
  void aMemberWroteOneKey() throws Exception {
    try (LiveMember live = LiveMember.start(directory)) {
      live.put("k", "v");
    }
  }

  /// The downgrade stays enabled across restarts, until it is cancelled.
  @ParameterizedTest
  @ValueSource(strings = {"3.5.0", "3.8.0", "4.0.0"})
  void aDowngradeThatCannotBeMetKeepsNobodyFromServing(String target) throws Exception {
    append(new Request.DowngradeInfoSet(true, target));
    for (int start = 0; start < 2; start++) {
      try (LiveMember live = LiveMember.start(directory)) {
        live.put("k", "v" + start);
        assertThat(live.halts).isEmpty();
        assertThat(live.status().getDowngradeInfo().getEnabled()).isTrue();
        assertThat(live.status().getStorageVersion()).isEqualTo("3.7.0");
      }
    }
  }

  @Test
  void aDowngradeIsOverOnceAllMembersRunItsTarget() throws Exception {
    append(new Request.DowngradeInfoSet(true, "3.7.0"));
    try (LiveMember live = LiveMember.start(directory)) {
      Await.until("the end of the downgrade", () -> !live.status().getDowngradeInfo().getEnabled());
    }
  }

  /// Until a snapshot has let go of the entry that only 3.7 can read.
  @Test
  void theFileFollowsADowngradeOnceTheLogDoesNotNeedTheNewerVersion() throws Exception {
    append(new Request.DowngradeVersionTest("3.7.0"), new Request.DowngradeInfoSet(true, "3.6.0"));
    try (LiveMember live = LiveMember.start(directory)) {
      Set<String> seen = new LinkedHashSet<>();
      Await.until(
          "a file of 3.6",
          () -> {
            String cluster = Objects.requireNonNull(live.member.membership().clusterVersion()).toString();
            String storage = live.status().getStorageVersion();
            seen.add("cluster " + cluster + ", file " + storage);
            return storage.equals("3.6.0");
          });
      assertThat(seen).contains("cluster 3.6.0, file 3.7.0").endsWith("cluster 3.6.0, file 3.6.0");
    }
  }

  private void append(Request... requests) throws Exception {
    LogToReplayTest.append(LiveMember.config(directory).walDir(), requests);
  }
}
