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
import dev.kvorum.member.request.MemoryPlan.Part;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.watch.WatchSession;
import dev.kvorum.state.request.Request;
import dev.kvorum.testing.Await;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// However many watchers are behind, and over however much, what they hold stays within the memory of watches, and
/// delays no other client.
class WatchMemoryTest {
  private static final long BUDGET_BYTES = 32L << 20;
  private static final int CHUNK_BYTES = 16 * 1024;
  private static final String LARGE = "x".repeat(500_000);
  private static final int PUTS = 40;

  @TempDir Path directory;
  @AutoClose private LiveMember live;
  private MemoryBudget memory;
  private long bytesMax;
  private long mostBytes;

  @BeforeEach
  void start() throws Exception {
    MemberConfig config = LiveMember.config(directory).withRequests(requests -> requests.withBytesMax(16 << 20));
    memory = new MemoryBudget(BUDGET_BYTES);
    live = LiveMember.start(config, memory);
    bytesMax = memory.share(Part.OVERDRAFT);
  }

  /// Also waits for the earlier tasks of the watch loop.
  private long queuedBytes() throws Exception {
    CompletableFuture<Long> bytes = new CompletableFuture<>();
    live.member.watches().queuedBytes(bytes::complete);
    long now = bytes.get(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS);
    mostBytes = Math.max(mostBytes, now);
    return now;
  }

  /// Room is made before a response is queued, so the last responses can exceed the limit.
  private void assertWithinTheLimit(long responseBytes) {
    assertThat(mostBytes).isLessThan(bytesMax + responseBytes);
  }

  /// A stream whose responses are taken when the test says so, and whose events must come in order.
  private final class Stream {
    final WatchSession session = live.member.watches().open(() -> {});
    final ByteArrayOutputStream chunks = new ByteArrayOutputStream();
    long next;
    int events;

    Stream(WatchCreateRequest.Builder request) {
      next = request.getStartRevision();
      session.sendInChunks(CHUNK_BYTES);
      session.create(request.setKey(bytes("a")).setRangeEnd(bytes("b")).build());
    }

    /// @return whether there was a chunk
    boolean take() throws Exception {
      Encoded chunk = session.poll();
      if (chunk == null) {
        return false;
      }
      assertThat(chunk.size()).isLessThanOrEqualTo(CHUNK_BYTES);
      chunks.writeBytes(chunk.toByteArray());
      if (session.missingBytes() > 0) {
        return true;
      }
      WatchResponse response = WatchResponse.parseFrom(chunks.toByteArray());
      chunks.reset();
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

  private boolean takeFromEach(List<Stream> streams) throws Exception {
    queuedBytes();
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

  /// Streams at different revisions, each of which has read the beginning of a large response.
  private List<Stream> stalledInTheHistory(int count) throws Exception {
    List<Stream> streams = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Stream stream = new Stream(from(2 + i % PUTS).setPrevKv(i % 3 == 0));
      Await.until("a response has begun", () -> stream.take() && stream.session.missingBytes() > 0);
      queuedBytes();
      streams.add(stream);
    }
    return streams;
  }

  @Test
  void stalledWatchersDelayNoOtherWatcherAndHoldNothingOfTheRequestBudget() throws Exception {
    long last = putLarge();
    stalledInTheHistory(200);
    assertThat(memory.actions(Protection.WATCH_WAIT)).isPositive();
    Await.until("the writes have left the budget", () -> memory.usedBytes() == 0);
    assertThat(memory.hasWaiters()).isFalse();

    Stream fromTheStart = new Stream(from(2));
    Stream current = new Stream(from(last + 1).setPrevKv(true));
    readAll(List.of(fromTheStart, current), put("a0") + 1);

    assertThat(List.of(fromTheStart.events, current.events)).containsExactly(PUTS + 1, 1);
    assertWithinTheLimit(bytesMax / 4 + 2L * LARGE.length());
  }

  @Test
  void stalledWatchersGetEveryEventWhenTheyReadAgain() throws Exception {
    long last = putLarge();
    List<Stream> streams = stalledInTheHistory(PUTS);
    assertThat(memory.actions(Protection.WATCH_WAIT)).isPositive();

    readAll(streams, last + 1);

    assertThat(streams.stream().map(stream -> PUTS - stream.events))
        .containsExactlyElementsOf(IntStream.range(0, PUTS).boxed().toList());
    assertWithinTheLimit(bytesMax / 4 + 2L * LARGE.length());
    assertThat(queuedBytes()).isZero();
  }

  @Test
  void anEventForManyWatchersCountsOnce() throws Exception {
    List<Stream> streams = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      streams.add(new Stream(from(2).setPrevKv(i % 2 == 0)));
    }
    put("a");
    put("a");

    assertThat(queuedBytes()).isLessThan(8L * LARGE.length());
    assertThat(live.member.watches().pendingEvents()).isEqualTo(2L * streams.size());
    assertThat(memory.actions(Protection.WATCH_WAIT)).isZero();
  }

  /// Other members of the process live on the same budget, and a busy connection may end its streams late.
  @Test
  void aMemberThatStopsGivesBackWhatItsOpenStreamsHold() throws Exception {
    putLarge();
    Stream stream = stalledInTheHistory(1).getFirst();
    live.close();
    assertThat(memory.usedBytes()).isZero();
    assertThat(memory.connectionBytes()).isZero();
    assertThat(stream.take()).isFalse();
  }

  @Test
  void compactedResponsesThatHaveBegunEndTheirConnectionsOnlyWhenTheyFillTheMemory() throws Exception {
    AtomicInteger disconnects = new AtomicInteger();
    long held = 0;
    for (long revision = 2; disconnects.get() == 0; revision++) {
      assertThat(held).isLessThan(2 * bytesMax);
      Stream stream = new Stream(from(revision));
      stream.session.whenMemoryIsNeeded(disconnects::incrementAndGet);
      put("a");
      Await.until("a response has begun", () -> stream.take() && stream.session.missingBytes() > 0);
      stream.session.cancel(0);
      live.compact(revision, true);
      held = queuedBytes();
    }
    assertThat(held).isGreaterThan(bytesMax / 4 * 3);
    assertThat((long) disconnects.get() * LARGE.length()).isLessThan(bytesMax / 2);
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
    assertWithinTheLimit(bytesMax / 4 + 2L * LARGE.length());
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
    assertWithinTheLimit(2L * LARGE.length());
  }

  @Test
  void whatIsLargerThanTheMemoryGoesOutAllTheSame() throws Exception {
    live.put("a", "x".repeat((int) bytesMax + 1));
    long last = live.put("a", "small");
    List<Stream> streams = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      streams.add(new Stream(from(2)));
    }
    readAll(streams, last + 1);
    assertWithinTheLimit(bytesMax + LARGE.length());
  }

  private void putDistinctKeys() throws Exception {
    for (int i = 0; i < PUTS; i++) {
      put("a" + i);
    }
  }

  @Test
  void aRevisionThatIsLargerThanTheMemoryArrivesWithinIt() throws Exception {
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
    assertWithinTheLimit(3L * LARGE.length());
    streams.forEach(stream -> stream.session.close());
    Await.until("all is released", () -> queuedBytes() == 0 && memory.connectionBytes() == 0);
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
