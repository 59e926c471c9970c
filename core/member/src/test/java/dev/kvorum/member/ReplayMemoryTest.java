package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.MemoryBudget;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.io.TempDir;

class ReplayMemoryTest {
  @RepeatedTest(4) // the put races with the end of the turn that has made the member ready
  void aReadyMemberTakesWritesAfterItHasReplayedLargeValues(@TempDir Path first, @TempDir Path crashed)
      throws Exception {
    TestFaults faults = new TestFaults();
    long revision;
    try (LiveMember live = LiveMember.start(committingEvery(Duration.ofHours(1), first), faults.disk)) {
      revision = live.put("large", "v".repeat(1_000_000));
      faults.image(first, crashed);
    }
    MemberConfig config = committingEvery(Duration.ofSeconds(2), crashed);
    try (LiveMember live = LiveMember.start(config, faults.disk, new MemoryBudget(1L << 20))) {
      assertThat(live.put("small", "v")).isEqualTo(revision + 1);
    }
  }

  private static MemberConfig committingEvery(Duration interval, Path directory) {
    return LiveMember.config(directory).withBackend(backend -> backend.withCommitNanos(interval.toNanos()));
  }
}
