package dev.kvorum.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Lifetime;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.Resource;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.RaftConfig;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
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

  private final TestFaults faults = new TestFaults();
  private final long id = MemberIds.ofBootstrap(List.of("http://localhost:2380"), "etcd-cluster");
  private final CountDownLatch hangs = new CountDownLatch(1);
  private final CountDownLatch goesOn = new CountDownLatch(1);

  private void hang(String files) {
    faults.failSyncs(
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

  /// Only the member holds the charge of the write.
  private static CompletableFuture<byte[]> putCharged(LiveMember live, String key, Lifetime lifetime) {
    assertThat(lifetime.tryCharge(VALUE.length(), true)).isTrue();
    Request.Put put = Request.Put.of(Bytes.utf8(key), Bytes.utf8(VALUE));
    CompletableFuture<byte[]> answer =
        LiveMember.call(reply -> live.member.kv().put(put, Caller.LOCAL.with(lifetime), reply));
    lifetime.release();
    return answer;
  }

  private static long waitingOf(LiveMember live) {
    return live.member.fairness().delays().totals(Resource.LOG).waiting();
  }

  /// Their clients give up after a while, and others come.
  @Test
  void entriesThatAHungLogKeepsFromBeingCommittedAreBounded() throws Exception {
    try (LiveMember live = LiveMember.start(LiveMember.config(directory), faults.disk, new MemoryBudget(1L << 20))) {
      hang(".wal");
      List<CompletableFuture<byte[]>> puts = new ArrayList<>();
      puts.add(live.putSoon("k0", VALUE));
      assertThat(hangs.await(30, TimeUnit.SECONDS)).isTrue(); // what comes first always fits
      List<Lifetime> lifetimes = new ArrayList<>();
      for (int i = 1; i < 40; i++) {
        lifetimes.add(new Lifetime(null, 1));
        puts.add(putCharged(live, "k" + i, lifetimes.getLast()));
      }
      Await.until("a full backlog", () -> waitingOf(live) >= 29);
      lifetimes.forEach(Lifetime::end);
      Await.until("refusals", () -> refusedOf(puts) >= 29);
      goesOn.countDown();
      Await.until("all outcomes", () -> puts.stream().allMatch(CompletableFuture::isDone));
      assertThat(live.all().getCount()).isEqualTo(40 - refusedOf(puts)).isPositive();
    }
  }

  @Test
  void largeWritesWaitForTheDatabaseAndSmallOnesOvertakeThem() throws Exception {
    MemberConfig config = LiveMember.config(directory).withRaft(raft -> raft.withElectionTicks(300));
    MemoryBudget memory = new MemoryBudget(2L << 20);
    try (LiveMember live = LiveMember.start(config, faults.disk, memory)) {
      hang("db");
      List<CompletableFuture<byte[]>> puts = new ArrayList<>();
      for (int i = 0; i < 19; i++) {
        puts.add(putCharged(live, "k" + i, new Lifetime(memory, 1)));
      }
      live.put("small", "v");
      assertThat(live.all().getCount() * VALUE.length()).isLessThan(memory.share(Part.WRITES));
      assertThat(memory.usedBytes()).as("the waiting writes are charged").isGreaterThanOrEqualTo(8L * VALUE.length());
      goesOn.countDown();
      for (CompletableFuture<byte[]> put : puts) {
        LiveMember.await(put);
      }
      Await.until("the end of all charges", () -> memory.usedBytes() == 0);
    }
  }

  /// A leader takes in what its followers propose: their disks may be faster.
  @Test
  void forwardedValuesWaitWhileTheDatabaseIsTooFarBehindAndSmallOnesDoNot() throws Exception {
    MemoryBudget memory = new MemoryBudget(1L << 20);
    try (LiveMember live = LiveMember.start(LiveMember.config(directory), faults.disk, memory)) {
      hang("db");
      for (int i = 0; waitingOf(live) == 0; i++) {
        assertThat(i).isLessThan(40);
        CompletableFuture<byte[]> put = live.putSoon("k" + i, VALUE);
        Await.until("an outcome or a wait", () -> put.isDone() || waitingOf(live) > 0);
      }
      List<Entry> both = List.of(put(0, 0, "large", VALUE + VALUE), put(0, 0, "small", ""));
      live.member.peers().receive(new Message.Propose(id, 1, both));
      live.put("last", "v");
      assertThat(live.all().getKvsList()).extracting(kv -> kv.getKey().toStringUtf8()).contains("small")
          .doesNotContain("large");
      goesOn.countDown();
    }
    assertThat(memory.usedBytes()).isZero();
  }

  @Test
  void aForwardedProposalThatRaftRefusesWaitsUntilRaftTakesIt() throws Exception {
    String small = "x".repeat(3_000);
    RaftConfig.Limits oneUncommitted = new RaftConfig.Limits(1 << 20, 1 << 20, 102_000, 512, 0);
    MemberConfig config = LiveMember.config(directory).withRaft(raft -> raft.withLimits(oneUncommitted));
    try (LiveMember live = LiveMember.start(config, faults.disk)) {
      hang(".wal");
      var _ = live.putSoon("first", VALUE);
      assertThat(hangs.await(30, TimeUnit.SECONDS)).isTrue();
      live.member.peers().receive(new Message.Propose(id, 1, List.of(put(0, 0, "forwarded", small))));
      assertThatThrownBy(() -> live.put("own", small)).hasMessageContaining("raft proposal dropped");
      goesOn.countDown();

      Await.until("the forwarded put", () -> live.member.currentRevision() == 3);
    }
  }

  /// etcd's leader sends 512 messages ahead.
  @Test
  void aFollowerDropsEntriesWhileItsLogIsTooFarBehind() throws Exception {
    MemoryBudget memory = new MemoryBudget(1L << 20);
    try (LiveMember live = LiveMember.start(LiveMember.config(directory), faults.disk, memory)) {
      long last = live.member.committedIndex(); // the applied index is published only after the member is ready
      long term = live.member.raftTerm();
      List<Message> appends = new ArrayList<>();
      for (int i = 1; i <= 40; i++) {
        List<Entry> one = List.of(put(99, last + i, "k" + i, VALUE));
        appends.add(new Message.Append(id, 1, 99, i == 1 ? term : 99, last + i - 1, one, last + i));
      }
      hang(".wal");
      appends.forEach(live.member.peers()::receive);
      live.member.peers().receive(new Message.Heartbeat(id, 1, 100, 0, Bytes.EMPTY));
      Await.until("the last message", () -> live.member.raftTerm() >= 100);
      assertThat((live.member.committedIndex() - last) * VALUE.length())
          .isBetween(memory.share(Part.WRITES), memory.share(Part.WRITES) + VALUE.length());
      goesOn.countDown();
    }
  }

  @Test
  void largeWritesThroughAllMembersSucceedThoughTheyExceedTheMemoryForWrites() throws Exception {
    MemoryBudget memory = new MemoryBudget(8L << 20);
    try (LiveCluster cluster = LiveCluster.found(directory, 3, config -> config, memory)) {
      cluster.leader();
      List<CompletableFuture<byte[]>> puts = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        puts.add(cluster.members.get(i % 3).putSoon("k" + i, VALUE));
      }
      assertThat((long) puts.size() * VALUE.length()).isGreaterThan(3 * memory.share(Part.WRITES));
      for (CompletableFuture<byte[]> put : puts) {
        LiveMember.await(put);
      }
      cluster.converge();
    }
    assertThat(memory.usedBytes()).isZero();
  }

  private static Entry put(long term, long index, String key, String value) {
    Request request = Request.Put.of(Bytes.utf8(key), Bytes.utf8(value));
    return Entry.normal(term, index, Bytes.wrap(RequestCodec.encode(RequestHeader.of(1), request)));
  }
}
