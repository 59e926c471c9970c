package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.WaitQueue;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbandonedReadsTest {
  @TempDir Path directory;

  @Test
  void readsThatWaitForALaggingFollowerLeaveWithTheirClients() throws Exception {
    try (LiveCluster cluster = LiveCluster.found(directory, 3, config -> config, new MemoryBudget(8L << 20))) {
      LiveMember leader = cluster.leader();
      LiveMember follower = cluster.follower();
      MemoryBudget calls = new MemoryBudget(1L << 20);
      Request.Range get = Request.Range.of(Bytes.utf8("k"), Bytes.EMPTY);
      List<Lifetime> lifetimes = new ArrayList<>();
      try (var _ = new HeldApplyLoop(follower.member)) {
        leader.put("k", "v");
        for (int i = 0; i < 1_000; i++) {
          Lifetime lifetime = new Lifetime(calls, 1);
          assertThat(lifetime.tryCharge(100, false)).isTrue();
          follower.member.kv().range(get, Caller.LOCAL.with(lifetime), Reply.of(_ -> {}, _ -> {}));
          lifetime.release();
          lifetimes.add(lifetime);
        }
        Await.until("the reads wait", () -> waiting(follower) >= 1_000);
        assertThat(calls.usedBytes()).isEqualTo(100_000);

        lifetimes.forEach(Lifetime::end);

        Await.until("the reads are gone", () -> calls.usedBytes() == 0 && waiting(follower) == 0);
      }
    }
  }

  private static int waiting(LiveMember live) {
    return live.member.fairness().queues().stream().mapToInt(WaitQueue::size).sum();
  }
}
