package dev.kvorum.member;

import static dev.kvorum.member.LiveMember.bytes;
import static dev.kvorum.member.watch.ResumingClient.EXACT;
import static dev.kvorum.member.watch.ResumingClient.GO;
import static dev.kvorum.member.watch.ResumingClient.GO_BEFORE_3_6;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.watch.ResumingClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which clients can leave with a watch stream, and what they are sent before. Each client has a stream of its own.
class WatchResumeTest {
  @TempDir Path directory;
  @AutoClose private LiveMember live;
  private final Map<ResumingClient, TestWatch> streams = new EnumMap<>(ResumingClient.class);

  @BeforeEach
  void start() throws Exception {
    live = LiveMember.start(directory);
    for (ResumingClient client : ResumingClient.values()) {
      streams.put(client, new TestWatch(live));
    }
  }

  private static WatchCreateRequest.Builder on(String key) {
    return WatchCreateRequest.newBuilder().setKey(bytes(key));
  }

  private void watch(WatchCreateRequest.Builder request) throws Exception {
    for (TestWatch stream : streams.values()) {
      stream.create(request);
      stream.created();
    }
  }

  private void readOneResponse() throws Exception {
    for (TestWatch stream : streams.values()) {
      stream.next();
    }
  }

  private void compact() throws Exception {
    live.compact(live.all().getHeader().getRevision(), true);
  }

  private void awaitWatchLoop() throws Exception {
    CompletableFuture<Object> reached = new CompletableFuture<>();
    live.member.watches().list(Bytes.EMPTY, 1, reached::complete);
    reached.get(LiveMember.DEADLINE_SECONDS, TimeUnit.SECONDS);
  }

  private List<ResumingClient> leaving() throws Exception {
    List<ResumingClient> leaving = new ArrayList<>();
    for (var each : streams.entrySet()) {
      AtomicBoolean leaves = new AtomicBoolean();
      each.getValue().session.prepareResume(each.getKey(), () -> leaves.set(true));
      awaitWatchLoop();
      if (leaves.get()) {
        leaving.add(each.getKey());
      }
    }
    return leaving;
  }

  /// The clients for which a response waits. It must be of that kind.
  private List<ResumingClient> told(boolean ofEvents) throws Exception {
    awaitWatchLoop();
    List<ResumingClient> told = new ArrayList<>();
    for (var each : streams.entrySet()) {
      Encoded response = each.getValue().session.poll();
      if (response != null) {
        assertThat(WatchResponse.parseFrom(response.toByteArray()).getEventsCount() > 0).isEqualTo(ofEvents);
        told.add(each.getKey());
      }
    }
    return told;
  }

  @Test
  void aWatchFromNowLeavesWithoutAResponse() throws Exception {
    live.put("other", "1");
    watch(on("k"));
    live.put("other", "2");

    assertThat(leaving()).containsExactly(ResumingClient.values());
    assertThat(told(false)).isEmpty();
  }

  @Test
  void aWatchFromNowStaysIfItsClientWouldGetThePutBeforeIt() throws Exception {
    live.put("k", "before");
    watch(on("k"));

    assertThat(leaving()).containsExactly(EXACT);

    live.put("k", "after");
    assertThat(told(true)).containsExactly(GO, GO_BEFORE_3_6);
    assertThat(leaving()).containsExactly(ResumingClient.values());
  }

  @Test
  void aWatchFromBeforeTheCompactionStaysUnlessItsClientHidesProgress() throws Exception {
    watch(on("quiet"));
    live.put("other", "1");
    live.put("other", "2");
    compact();

    assertThat(leaving()).containsExactly(EXACT);
    assertThat(told(false)).containsExactly(EXACT);
  }

  @Test
  void aWatchThatHasAskedForProgressGetsItAndLeaves() throws Exception {
    watch(on("quiet").setProgressNotify(true));
    live.put("other", "1");
    live.put("other", "2");
    compact();

    assertThat(leaving()).containsExactly(ResumingClient.values());
    assertThat(told(false)).containsExactly(ResumingClient.values());
  }

  @Test
  void anExactClientGetsNoProgressThatItDoesNotNeed() throws Exception {
    watch(on("quiet").setProgressNotify(true));
    live.put("other", "1");

    assertThat(leaving()).containsExactly(ResumingClient.values());
    assertThat(told(false)).containsExactly(GO, GO_BEFORE_3_6);
  }

  @Test
  void anOldGoClientStaysIfProgressHasSetItBackToItsLastEvent() throws Exception {
    watch(on("k"));
    live.put("k", "1");
    readOneResponse();
    streams.values().forEach(stream -> stream.session.progress());
    readOneResponse();

    assertThat(leaving()).containsExactly(EXACT, GO);
  }

  @Test
  void oneWatchKeepsTheWholeStream() throws Exception {
    live.put("k", "before");
    watch(on("other"));
    watch(on("k"));

    assertThat(leaving()).containsExactly(EXACT);
  }
}
