package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Events of several revisions share a response only up to 1 MiB, because most gRPC clients refuse more than 4 MiB.
class WatchResponseSizeTest {
  private static final String VALUE = "x".repeat(300_000);
  private static final int PUTS = 40;

  @TempDir Path directory;
  @AutoClose private LiveMember live;

  @BeforeEach
  void start() throws Exception {
    live = LiveMember.start(directory);
  }

  private TestWatch watch(long startRevision) {
    TestWatch watch = new TestWatch(live);
    watch.create(
        WatchCreateRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("b")).setPrevKv(true)
            .setStartRevision(startRevision));
    return watch;
  }

  private static List<WatchResponse> read(TestWatch watch, int events) throws Exception {
    List<WatchResponse> responses = new ArrayList<>();
    for (int seen = 0; seen < events; seen += responses.getLast().getEventsCount()) {
      responses.add(watch.next());
    }
    return responses;
  }

  @Test
  void liveEventsAndHistoryComeCompleteAndInSmallResponses() throws Exception {
    TestWatch paused = watch(2);
    List<CompletableFuture<byte[]>> puts = new ArrayList<>();
    for (int i = 0; i < PUTS; i++) {
      puts.add(live.putSoon("a", VALUE));
    }
    for (CompletableFuture<byte[]> put : puts) {
      LiveMember.await(put);
    }
    for (TestWatch watch : List.of(paused, watch(2))) {
      List<WatchResponse> responses = read(watch, PUTS);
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
