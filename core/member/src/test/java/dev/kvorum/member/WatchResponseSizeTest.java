package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.member.watch.WatchSession;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Events of several revisions share a response only up to 1 MiB, because most gRPC clients refuse more than 4 MiB.
class WatchResponseSizeTest {
  private static final String VALUE = "x".repeat(300_000);
  private static final int PUTS = 40;

  @TempDir Path directory;
  private final Semaphore news = new Semaphore(0);
  private LiveMember live;

  @BeforeEach
  void start() throws Exception {
    live = LiveMember.start(directory);
  }

  @AfterEach
  void stop() throws Exception {
    live.close();
  }

  private WatchSession watch(long startRevision) {
    WatchSession session = live.member.watches().open(news::release);
    session.create(
        WatchCreateRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("b")).setPrevKv(true)
            .setStartRevision(startRevision).build());
    return session;
  }

  private List<WatchResponse> read(WatchSession session, int events) throws Exception {
    List<WatchResponse> responses = new ArrayList<>();
    for (int seen = 0; seen < events; ) {
      Encoded next = session.poll();
      if (next == null) {
        assertThat(news.tryAcquire(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
      } else {
        responses.add(WatchResponse.parseFrom(next.toByteArray()));
        seen += responses.getLast().getEventsCount();
      }
    }
    return responses;
  }

  @Test
  void liveEventsAndHistoryComeCompleteAndInSmallResponses() throws Exception {
    WatchSession paused = watch(2);
    List<CompletableFuture<byte[]>> puts = new ArrayList<>();
    for (int i = 0; i < PUTS; i++) {
      puts.add(live.putSoon("a", VALUE));
    }
    for (CompletableFuture<byte[]> put : puts) {
      LiveMember.await(put);
    }
    for (WatchSession session : List.of(paused, watch(2))) {
      List<WatchResponse> responses = read(session, PUTS);
      assertThat(responses).allMatch(response -> response.getSerializedSize() < 1_100_000, "small");
      assertThat(responses.stream().flatMap(each -> each.getEventsList().stream()).map(e -> e.getKv().getModRevision()))
          .containsExactlyElementsOf(LongStream.range(2, 2 + PUTS).boxed().toList());
    }
  }

  @Test
  void aLargerRevisionStaysWholeAndHasAResponseOfItsOwn() throws Exception {
    for (int i = 0; i < 10; i++) {
      live.put("a" + i, VALUE);
    }
    long before = live.put("a", "");
    live.deleteAll();
    live.put("a", "");
    assertThat(read(watch(before), 13)).extracting(WatchResponse::getEventsCount).containsExactly(0, 1, 11, 1);
  }
}
