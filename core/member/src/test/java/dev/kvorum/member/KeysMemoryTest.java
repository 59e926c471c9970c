package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Keys stay in memory for as long as they exist, so there is an end to their number; what makes room is never refused.
class KeysMemoryTest {
  private static final String REST = "k".repeat(4_000);

  @TempDir Path directory;

  private interface Call {
    void make() throws Exception;
  }

  /// Makes a call as soon as no values wait for the disk.
  private static void once(Call call) {
    Await.until("room in memory", () -> !isRefused(call));
  }

  private static boolean isRefused(Call call) throws Exception {
    try {
      call.make();
      return false;
    } catch (EtcdException full) {
      assertThat(full.text()).isEqualTo("etcdserver: too many requests");
      return true;
    }
  }

  private static String key(int i) {
    return "%04d".formatted(i) + REST;
  }

  private LiveMember start() throws Exception {
    MemberConfig config = LiveMember.config(directory).withBackend(backend -> backend.withCommitNanos(1_000_000));
    return LiveMember.start(config, new MemoryBudget(1L << 20));
  }

  /// @return how many keys it took
  private static int fill(LiveMember live) throws Exception {
    int keys = 0;
    boolean crowded = false;
    while (!crowded) {
      String next = key(keys);
      if (isRefused(() -> live.put(next, ""))) {
        compactNow(live); // on disk is all that waited for it
        crowded = isRefused(() -> live.put(next, ""));
      }
      keys++;
      assertThat(keys).isLessThan(1_000);
    }
    return keys;
  }

  private static void compactNow(LiveMember live) throws Exception {
    once(() -> live.compact(live.all().getHeader().getRevision(), true));
  }

  @Test
  void moreThanMemoryHoldsAreRefusedUntilOthersHaveGone() throws Exception {
    try (LiveMember live = start()) {
      int keys = fill(live);
      for (int i = 0; i < keys; i++) {
        String gone = key(i);
        once(() -> live.delete(gone));
      }
      compactNow(live);
      live.put("a", "");
    }
  }

  /// What goes with the newest revision stays in memory until one after it is compacted, also across a restart.
  @Test
  void keysDeletedTogetherMakeRoomAfterOneMoreWrite() throws Exception {
    try (LiveMember live = start()) {
      fill(live);
      once(live::deleteAll);
      compactNow(live);
    }
    try (LiveMember live = start()) {
      once(() -> live.put("a", ""));
      compactNow(live);
      for (int i = 0; i < 10; i++) {
        live.put("a", "");
      }
    }
  }
}
