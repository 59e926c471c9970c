package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.env.Failpoint;
import dev.kvorum.env.Failpoints;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member without peers reaches the failpoints that etcd reaches, because harnesses wait for them.
class FailpointsTest {
  @TempDir private Path directory;
  private final Queue<Failpoint> reached = new ConcurrentLinkedQueue<>();

  private LiveMember start(MemberConfig config) throws Exception {
    Failpoints recording =
        point -> {
          reached.add(point);
          return null;
        };
    return LiveMember.start(config, recording);
  }

  @Test
  void writesRenewalsAndLocalSnapshotsReachTheirFailpoints() throws Exception {
    try (LiveMember live = start(LiveMember.config(directory).withLog(log -> log.withSnapshotEntries(5)))) {
      reached.clear();
      live.grant(1, 100);
      assertThat(reached)
          .contains(
              Failpoint.RAFT_BEFORE_LEADER_SEND, Failpoint.RAFT_BEFORE_SAVE, Failpoint.WAL_BEFORE_SYNC,
              Failpoint.WAL_AFTER_SYNC, Failpoint.RAFT_AFTER_SAVE, Failpoint.BEFORE_APPLY_ONE_ENTRY_NORMAL)
          .doesNotContain(Failpoint.RAFT_BEFORE_FOLLOWER_SEND);

      LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(1).build();
      LiveMember.ask(reply -> live.member.leases().keepAlive(renewal, Caller.LOCAL, reply));
      assertThat(reached).contains(Failpoint.BEFORE_CHECKPOINT_IN_LEASE_RENEW);

      for (int i = 0; i < 10; i++) {
        live.put("k", "v");
      }
      Await.until("a snapshot", () -> reached.contains(Failpoint.RAFT_BEFORE_WAL_SAVE_SNAPSHOT));
    }
  }

  @Test
  void aCompactionCommitsABatchEachTimeItHasExaminedTheLimit() throws Exception {
    MemberConfig config = LiveMember.config(directory).withCompaction(compaction -> compaction.withBatchRevisions(3));
    try (LiveMember live = start(config)) {
      long revision = 0;
      for (int i = 0; i < 8; i++) {
        revision = live.put("k" + Math.min(i, 6), "v"); // only the seventh revision is deleted
      }
      live.compact(revision, true);
    }
    assertThat(reached)
        .filteredOn(point -> point.etcdName().matches("compact.*(CommitBatch|SetFinishedCompact)"))
        .containsExactly(
            Failpoint.COMPACT_BEFORE_COMMIT_BATCH, Failpoint.COMPACT_AFTER_COMMIT_BATCH,
            Failpoint.COMPACT_BEFORE_COMMIT_BATCH, Failpoint.COMPACT_AFTER_COMMIT_BATCH,
            Failpoint.COMPACT_BEFORE_SET_FINISHED, Failpoint.COMPACT_AFTER_SET_FINISHED);
  }
}
