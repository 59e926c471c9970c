package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.etcdserverpb.LeaseRevokeRequest;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member that applies more slowly than it should. Its clock stands still, because after a pause of the JVM a member
/// proposes nothing until it has applied its entries.
class SlowApplyTest {
  private static final int LAG_MAX = 5_000;
  private static final long LEASE = 7;

  @TempDir Path directory;

  @Test
  void theWarningOfASlowWriteSurvivesOneThatHasNoAnswer() throws Exception {
    MemberConfig allIsSlow = LiveMember.config(directory).withRequests(requests -> requests.withSlowNanos(0));
    try (LiveMember live = LiveMember.start(allIsSlow)) {
      assertThatThrownBy(() -> live.put("k", "v", LEASE)).hasMessageContaining("lease not found");
      assertThatThrownBy(() -> live.compact(99, false)).hasMessageContaining("future revision");
      assertThat(live.put("k", "v")).isEqualTo(2);
      assertThat(live.halts).isEmpty();
    }
  }

  @Test
  void withoutFairAdmissionLeasesAreRevokedWhileOtherWritesAreRefused() throws Exception {
    MemberConfig config =
        LiveMember.config(directory)
            .withLeases(leases -> leases.withRevokeFirst(true))
            .withRequests(requests -> requests.withFair(false));
    try (LiveMember live = LiveMember.start(config, new HeldClock())) {
      Member member = live.member;
      live.grant(LEASE, 3_600);
      live.put("leased", "v", LEASE);
      try (var _ = new HeldApplyLoop(member)) {
        for (int i = 0; i <= LAG_MAX; i++) {
          var _ = live.putSoon("k", "v");
        }
        Await.until("applying lags", () -> member.committedIndex() - member.appliedIndex() > LAG_MAX);

        assertThatThrownBy(() -> live.put("k", "v")).hasMessageContaining("too many requests");
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(LEASE).build();
        var _ = LiveMember.call(reply -> member.leases().revoke(revoke, Caller.LOCAL, reply));
      }
      Await.until("the lease's key is gone", () -> keys(member) == 1);
    }
  }

  @Test
  void aWriteWaitsBehindTheEntriesOfClientsThatHaveLeft() throws Exception {
    SteppedClock clock = new SteppedClock(0);
    try (LiveMember live = LiveMember.start(LiveMember.config(directory), clock)) {
      Member member = live.member;
      CompletableFuture<byte[]> last;
      try (var _ = new HeldApplyLoop(member)) {
        long before = member.committedIndex();
        List<CompletableFuture<?>> earlier = new ArrayList<>();
        for (int i = 0; i < 2 * LAG_MAX; i++) {
          earlier.add(live.putSoon("k", "v"));
        }
        Await.until("applying lags", () -> member.committedIndex() - before >= 2 * LAG_MAX);
        clock.advance(member.config().requestTimeoutNanos());
        Await.until("the earlier writes time out", () -> earlier.stream().allMatch(CompletableFuture::isDone));

        last = live.putSoon("last", "v");
      }
      LiveMember.await(last);
      assertThat(keys(member)).isEqualTo(2);
    }
  }

  private static long keys(Member member) {
    try (KvView view = member.view()) {
      return view.count(KeyRange.all(), 0);
    }
  }
}
