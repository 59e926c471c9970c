package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import dev.kvorum.testing.Await;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a slow client receives after its outbox has given up its events, and what it keeps without that.
class WatchEvictionTest {
  private static final int CHUNK_BYTES = 1_000;

  private final MemoryBudget memory = new MemoryBudget(256 << 20);
  @AutoClose private LiveMember live;
  private TestWatch watch;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    live = LiveMember.start(LiveMember.config(directory), memory);
    watch = new TestWatch(live);
    watch.session.sendInChunks(CHUNK_BYTES);
    watch.create(WatchCreateRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("b")).setPrevKv(true));
    watch.created();
  }

  /// A text in which no part repeats.
  private static String value(int seed) {
    return IntStream.range(0, 3_000).mapToObj(i -> seed + ":" + i).collect(Collectors.joining(" "));
  }

  private void awaitWatchLoop() throws Exception {
    CompletableFuture<Long> reached = new CompletableFuture<>();
    live.member.watches().queuedBytes(reached::complete);
    reached.get(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  private void evict() throws Exception {
    watch.session.evict();
    awaitWatchLoop();
  }

  /// @param first the chunks that have been read
  private WatchResponse complete(ByteArrayOutputStream first, boolean evictsAfterEachChunk) throws Exception {
    do {
      first.writeBytes(watch.nextChunk().toByteArray());
      if (evictsAfterEachChunk) {
        evict();
      }
    } while (watch.session.missingBytes() > 0);
    return WatchResponse.parseFrom(first.toByteArray());
  }

  private WatchResponse next() throws Exception {
    return complete(new ByteArrayOutputStream(), false);
  }

  @Test
  void aResponseContinuesFromTheStoreAfterAnyChunk() throws Exception {
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      live.put("a" + i % 2, value(i));
      live.put("other", "");
      expected.add(value(i) + (i < 2 ? "" : value(i - 2)));
    }
    evict();

    List<String> received = new ArrayList<>();
    while (received.size() < expected.size()) {
      complete(new ByteArrayOutputStream(), true).getEventsList().stream()
          .map(event -> event.getKv().getValue().concat(event.getPrevKv().getValue()).toStringUtf8())
          .forEach(received::add);
    }
    assertThat(received).isEqualTo(expected);
  }

  @Test
  void noProgressNotificationOvertakesTheEventsThatWereGivenUp() throws Exception {
    long revision = live.put("a", "1");
    watch.session.progress();
    evict();

    assertThat(next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
    assertThat(watch.session.poll()).isNull();
  }

  @Test
  void aCompactionCancelsAnEvictedWatcherAfterTheResponseThatHasBegun() throws Exception {
    live.put("a", value(0));
    ByteArrayOutputStream begun = new ByteArrayOutputStream();
    begun.writeBytes(watch.nextChunk().toByteArray());
    live.put("a", value(1));
    evict();
    long compacted = live.put("a", value(2));
    live.compact(compacted, true);
    Await.until("the view is the last one with the response", () -> watch.session.keepsOldView());

    assertThat(complete(begun, false).getEvents(0).getKv().getValue().toStringUtf8()).isEqualTo(value(0));
    assertThat(next().getCompactRevision()).isEqualTo(compacted);
    awaitWatchLoop();
    assertThat(watch.session.keepsOldView()).isFalse();
  }

  @Test
  void withoutPressureAsManyResponsesOutlastACompactionAsOnEtcd() throws Exception {
    int puts = 130;
    long last = 0;
    for (int i = 0; i < puts; i++) {
      last = live.put("a", "x".repeat(100_000));
    }
    live.compact(live.put("other", ""), true);

    for (long revision = last - puts + 1; revision <= last; revision++) {
      assertThat(next().getEvents(0).getKv().getModRevision()).isEqualTo(revision);
    }
    assertThat(memory.actions(Protection.WATCH_WAIT)).isZero();
  }
}
