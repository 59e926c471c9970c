package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.DeleteRangeResponse;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.watch.WatchSession;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// However many watchers are behind, and over however much, what they hold stays within their share of memory.
class WatchMemoryTest {
  private static final long BUDGET_BYTES = 32L << 20;
  private static final long SHARE_BYTES = BUDGET_BYTES / 4;

  /// What is not large: watchers, and answers to requests.
  private static final long SLACK_BYTES = 64 * 1024;

  private static final String LARGE = "x".repeat(500_000);
  private static final int PUTS = 40;

  @TempDir Path directory;
  @AutoClose private LiveMember live;
  private MemoryBudget memory;
  private long mostBytes;

  @BeforeEach
  void start() throws Exception {
    MemberConfig config = LiveMember.config(directory).withRequests(requests -> requests.withBytesMax(16 << 20));
    memory = new MemoryBudget(BUDGET_BYTES);
    live = LiveMember.start(config, memory);
  }

  /// A stream whose responses are taken when the test says so, and whose events must come in order.
  private final class Stream {
    final WatchSession session = live.member.watches().open(() -> {});
    long next;
    int events;

    Stream(WatchCreateRequest.Builder request) {
      next = request.getStartRevision();
      session.create(request.setKey(bytes("a")).setRangeEnd(bytes("b")).build());
    }

    /// @return whether there was one
    boolean take() throws Exception {
      mostBytes = Math.max(mostBytes, memory.usedBytes());
      Encoded encoded = session.poll();
      if (encoded == null) {
        return false;
      }
      WatchResponse response = WatchResponse.parseFrom(encoded.toByteArray());
      for (Event event : response.getEventsList()) {
        assertThat(event.getKv().getModRevision()).isBetween(next - 1, next);
        next = event.getKv().getModRevision() + 1;
      }
      events += response.getEventsCount();
      assertThat(response.getCanceled()).isFalse();
      return true;
    }
  }

  private static WatchCreateRequest.Builder from(long revision) {
    return WatchCreateRequest.newBuilder().setStartRevision(revision);
  }

  private void readAll(List<Stream> streams, long end) throws Exception {
    while (!streams.stream().allMatch(stream -> stream.next == end)) {
      Await.until("a response", () -> takeFromEach(streams));
    }
  }

  private static boolean takeFromEach(List<Stream> streams) throws Exception {
    boolean tookAny = false;
    for (Stream stream : streams) {
      tookAny |= stream.take();
    }
    return tookAny;
  }

  private long putLarge() throws Exception {
    long last = 0;
    for (int i = 0; i < PUTS; i++) {
      last = put("a" + i % 3);
    }
    return last;
  }

  @Test
  void aWatcherOfSmallValuesCatchesUpWhileOthersHoldAllTheRoomAndDoNotRead() throws Exception {
    for (int i = 0; i < PUTS; i++) {
      put("a");
      live.put("small", "v");
    }
    for (int i = 0; i < 100; i++) {
      new Stream(from(2));
    }
    Await.until("the room is full", memory::hasWaiters);
    TestWatch small = new TestWatch(live);
    small.create(from(2).setKey(bytes("small")));
    for (int events = 0; events < PUTS; ) {
      events += small.next().getEventsCount();
    }
    assertThat(memory.usedBytes()).isLessThan(SHARE_BYTES + 2 * SLACK_BYTES);
  }

  /// Other members of the process live on the same budget, and a busy connection may end its streams late.
  @Test
  void aMemberThatStopsGivesBackWhatItsOpenStreamsHold() throws Exception {
    putLarge();
    Stream stream = new Stream(from(2));
    Await.until("history is read", () -> memory.usedBytes() > SLACK_BYTES);
    live.close();
    assertThat(memory.usedBytes()).isZero();
    assertThat(memory.connectionBytes()).isZero();
    stream.take();
    stream.session.close();
    assertThat(memory.usedBytes()).isZero();
  }

  private interface Change {
    long make() throws Exception;
  }

  /// Makes a change once there is room for it: the disk is slower than the test.
  private static long once(Change change) throws Exception {
    AtomicLong revision = new AtomicLong();
    Await.until(
        "room",
        () -> {
          try {
            revision.set(change.make());
            return true;
          } catch (EtcdException full) {
            assertThat(full.text()).isEqualTo(MemoryBudget.refusal().text());
            return false;
          }
        });
    return revision.get();
  }

  private long put(String key) throws Exception {
    return once(() -> live.put(key, LARGE));
  }

  private long deleteAll() throws Exception {
    Request.DeleteRange all = Request.DeleteRange.of(Bytes.utf8("a"), Bytes.utf8("b"));
    return once(
        () -> {
          byte[] answer = LiveMember.ask(reply -> live.member.kv().deleteRange(all, Caller.LOCAL, reply));
          return DeleteRangeResponse.parseFrom(answer).getHeader().getRevision();
        });
  }

  @Test
  void manyThatAreFarBehindHaveTheirTurns() throws Exception {
    long last = putLarge();
    List<Stream> streams = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      streams.add(new Stream(from(2 + i % 4).setPrevKv(i % 3 == 0).setFragment(i % 2 == 0)));
    }
    readAll(streams, last + 1);
    assertThat(mostBytes).isLessThan(SHARE_BYTES + SLACK_BYTES);
  }

  @Test
  void manyThatAreCurrentFallBehindWhenThereIsNoRoom() throws Exception {
    List<Stream> streams = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      streams.add(new Stream(from(2)));
    }
    for (Stream stream : streams) {
      Await.until("the creation", stream::take);
    }
    long last = putLarge();
    readAll(streams, last + 1);
    streams.forEach(stream -> stream.session.poll());
    assertThat(mostBytes).isLessThan(SHARE_BYTES + 4L * LARGE.length() + SLACK_BYTES); // and a put's own
  }

  @Test
  void theyWaitForThoseThatDoNotReadAndGoOnWhenTheseHaveGone() throws Exception {
    long last = putLarge();
    List<Stream> idle = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      idle.add(new Stream(from(2)));
    }
    Await.until("a shortage of memory", live.member.watches()::isShortOfMemory);
    Stream reader = new Stream(from(2));
    assertThat(memory.usedBytes()).isLessThan(SHARE_BYTES + SLACK_BYTES);
    idle.forEach(stream -> stream.session.close());
    readAll(List.of(reader), last + 1);
    assertThat(live.member.watches().isShortOfMemory()).isFalse();
  }

  @Test
  void whatIsLargerThanTheShareGoesOutAllTheSame() throws Exception {
    live.put("a", "x".repeat((int) SHARE_BYTES + 1));
    long last = live.put("a", "small");
    List<Stream> streams = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      streams.add(new Stream(from(2)));
    }
    readAll(streams, last + 1);
    assertThat(mostBytes).isLessThan(2 * SHARE_BYTES + SLACK_BYTES);
  }

  private void putDistinctKeys() throws Exception {
    for (int i = 0; i < PUTS; i++) {
      put("a" + i);
    }
  }

  @Test
  void aRevisionThatIsLargerThanTheShareArrivesWithinIt() throws Exception {
    putDistinctKeys();
    Stream synced = new Stream(from(PUTS + 2).setPrevKv(true));
    Await.until("it is created", synced::take);
    long deletion = deleteAll();
    long last = live.put("a", "");
    List<Stream> streams = new ArrayList<>(List.of(synced));
    for (int i = 0; i < 20; i++) {
      streams.add(new Stream(from(deletion).setPrevKv(true).setFragment(i % 2 == 0)));
    }
    readAll(streams, last + 1);
    assertThat(streams).allMatch(stream -> stream.events == PUTS + 1);
    assertThat(mostBytes).isLessThan(SHARE_BYTES + SLACK_BYTES);
    streams.forEach(stream -> stream.session.close());
    Await.until("all is released", () -> memory.usedBytes() == 0 && memory.connectionBytes() == 0);
  }

  @Test
  void watchersCountAsConnectionsAndNeedNothingOfAFullRequestBudget() throws Exception {
    memory.force(BUDGET_BYTES);
    TestWatch watch = new TestWatch(live);
    for (int i = 0; i < 100; i++) {
      watch.create(from(0).setKey(bytes("k" + i)));
      assertThat(watch.created().getCanceled()).isFalse();
    }
    assertThat(watch.session.poll()).isNull();
    memory.give(BUDGET_BYTES);
    assertThat(memory.usedBytes()).isZero();
    assertThat(memory.connectionBytes()).isBetween(100 * 200L, 100 * 500L);
  }
}
