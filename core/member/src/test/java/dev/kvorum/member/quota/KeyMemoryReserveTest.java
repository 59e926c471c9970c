package dev.kvorum.member.quota;

import static dev.kvorum.member.quota.KubernetesValues.compactionKey;
import static dev.kvorum.member.quota.KubernetesValues.deletedPod;
import static dev.kvorum.member.quota.KubernetesValues.pod;
import static dev.kvorum.member.quota.Writes.bytes;
import static dev.kvorum.member.quota.Writes.guarded;
import static dev.kvorum.member.quota.Writes.leased;
import static dev.kvorum.member.quota.Writes.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.LiveMember;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The writes that free room, when keys and leases fill their memory.
class KeyMemoryReserveTest {
  private static final String REST = "k".repeat(1_000);

  @TempDir Path directory;

  private LiveMember start(long memoryBytes) throws Exception {
    MemberConfig config =
        LiveMember.config(directory)
            .withLog(log -> log.withWal(log.wal().withUnsafeNoSync(true)))
            .withBackend(backend -> backend.withCommitNanos(1_000_000));
    return LiveMember.start(config, new MemoryBudget(memoryBytes));
  }

  private static boolean passes(LiveMember live, Op write) throws InterruptedException {
    try {
      LiveMember.await(Writes.send(live, write));
      return true;
    } catch (EtcdException full) {
      assertThat(full.text()).isEqualTo("etcdserver: too many requests");
      return false;
    }
  }

  private static int untilRefused(LiveMember live, IntFunction<Op> writes) throws InterruptedException {
    int count = 0;
    while (passes(live, writes.apply(count))) {
      assertThat(++count).isLessThan(3_000);
    }
    return count;
  }

  private static void cleanUp(LiveMember live) throws Exception {
    assertThat(passes(live, guarded(pod("/new", 100)))).isFalse();
    live.grant(7, 600);
    assertThat(untilRefused(live, i -> guarded(leased(put("/lock" + i + REST), 7)))).isBetween(1, 64);
    assertThat(passes(live, guarded(pod("/pod", 101)))).isFalse();
    assertThat(passes(live, guarded(deletedPod("/pod", 100)))).isTrue();
    assertThat(passes(live, Request.DeleteRange.of(bytes("/"), bytes("0")))).isTrue();
    assertThat(untilRefused(live, i -> guarded(compactionKey(i)))).isEqualTo(1_000);
    live.compact(live.member.currentRevision(), true);
    Await.until("room in memory", () -> passes(live, put("/new", 2_000)));
  }

  @Test
  void aLockADeletionAndACompactionPassTheLimit() throws Exception {
    try (LiveMember live = start(1 << 20)) {
      passes(live, pod("/pod", 100));
      untilRefused(live, i -> put("/" + i + REST));
      cleanUp(live);
    }
  }

  @Test
  void theyAlsoPassAfterAStartWithLessMemory() throws Exception {
    try (LiveMember live = start(LiveMember.MEMORY_BYTES)) {
      passes(live, pod("/pod", 100));
      for (int i = 0; i < 2_000; i++) {
        live.put("/" + i + REST, "");
      }
    }
    try (LiveMember live = start(1 << 20)) {
      cleanUp(live);
    }
  }
}
