package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.request.Request;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a disk does not take in time is held in memory, up to a point.
class SlowDiskTest {
  private static final String VALUE = "x".repeat(100_000);

  @TempDir Path directory;

  private final TestDisk disk = new TestDisk();
  private final CountDownLatch hangs = new CountDownLatch(1);
  private final CountDownLatch goesOn = new CountDownLatch(1);

  private void hang(String files) {
    disk.failSyncs(
        path -> {
          if (path.toString().endsWith(files)) {
            hangs.countDown();
            try {
              return !goesOn.await(60, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
              throw new IllegalStateException(e);
            }
          }
          return false;
        });
  }

  private static long refusedOf(List<CompletableFuture<byte[]>> puts) {
    return puts.stream().filter(CompletableFuture::isCompletedExceptionally).count();
  }

  /// Their clients give up after a while, and others come.
  @Test
  void entriesThatAHungLogKeepsFromBeingCommittedAreBounded() throws Exception {
    try (LiveMember live = LiveMember.start(LiveMember.config(directory), disk, new MemoryBudget(1L << 20))) {
      hang(".wal");
      List<CompletableFuture<byte[]>> puts = new ArrayList<>();
      puts.add(live.putSoon("k0", VALUE));
      assertThat(hangs.await(30, TimeUnit.SECONDS)).isTrue(); // what comes first always fits
      for (int i = 1; i < 40; i++) {
        puts.add(live.putSoon("k" + i, VALUE));
      }
      LiveCluster.await("refusals", () -> refusedOf(puts) >= 29);
      goesOn.countDown();
      for (CompletableFuture<byte[]> put : puts) {
        if (!put.isCompletedExceptionally()) {
          LiveMember.await(put);
        }
      }
      assertThat(live.all().getCount()).isEqualTo(40 - refusedOf(puts)).isPositive();
    }
  }

  /// A follower takes in what its leader can write: its own disk may be slower.
  @Test
  void othersEntriesAreNotTakenInWhileTheDatabaseIsTooFarBehind() throws Exception {
    LiveLinks network = new LiveLinks();
    long id = dev.kvorum.state.membership.MemberIds.ofBootstrap(List.of("http://localhost:2380"), "etcd-cluster");
    MemberConfig config = LiveMember.config(directory);
    MemoryBudget memory = new MemoryBudget(1L << 20);
    try (LiveMember live = LiveMember.start(config, disk, memory, network.of(id), FirstStart.founding(config))) {
      hang("db");
      assertThatThrownBy(() -> {
        for (int i = 0; i < 40; i++) {
          live.put("k" + i, VALUE);
        }
      }).isInstanceOf(EtcdException.class).hasMessageContaining("too many requests");
      Request foreign = Request.Put.of(Bytes.utf8("foreign"), Bytes.EMPTY);
      Bytes data = Bytes.wrap(RequestCodec.encode(RequestHeader.of(1), foreign));
      network.service(id).receive(new Message.Propose(id, 1, List.of(Entry.normal(0, 0, data))));
      goesOn.countDown();
      LiveCluster.await("room", () -> {
        CompletableFuture<byte[]> put = live.putSoon("last", "v");
        return put.handle((done, refused) -> refused == null).join();
      });
      assertThat(live.all().getKvsList()).extracting(kv -> kv.getKey().toStringUtf8()).contains("last").doesNotContain("foreign");
    }
  }
}
