package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.etcdserverpb.WatchCancelRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchGrpc;
import dev.kvorum.api.etcdserverpb.WatchProgressRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.client.KeyRange;
import dev.kvorum.member.request.Protection;
import dev.kvorum.proxy.ProxiedMember.Call;
import dev.kvorum.testing.Await;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// How the proxy joins, separates and resumes watches. Every client must get each of its events once, in order.
class JoinedWatchesTest {
  private static final String WATCHERS = "etcd_debugging_mvcc_watcher_total";
  private static final String STREAMS = "etcd_debugging_mvcc_watch_stream_total";

  private final ProxiedMember proxy;

  JoinedWatchesTest() throws Exception {
    proxy = new ProxiedMember();
  }

  @AfterEach
  void stop() {
    proxy.close();
  }

  private static WatchRequest create(String key, long startRevision) {
    WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    return WatchRequest.newBuilder().setCreateRequest(create.setStartRevision(startRevision)).build();
  }

  private Call<WatchRequest, WatchResponse> watch(String key, long startRevision) throws InterruptedException {
    Call<WatchRequest, WatchResponse> watch = proxy.call(WatchGrpc.getWatchMethod()).send(create(key, startRevision));
    assertThat(watch.next()).matches(WatchResponse::getCreated);
    return watch;
  }

  private static void assertEvents(Call<WatchRequest, WatchResponse> watch, long first, long last) throws Exception {
    List<Long> revisions = new ArrayList<>();
    while (revisions.isEmpty() || revisions.getLast() < last) {
      WatchResponse response = watch.next();
      assertThat(response.getEventsCount()).as("events in %s", response.getHeader()).isPositive();
      response.getEventsList().forEach(event -> revisions.add(event.getKv().getModRevision()));
    }
    assertThat(revisions).isEqualTo(LongStream.rangeClosed(first, last).boxed().toList());
  }

  @Test
  void watchesFromAnOldRevisionAreJoinedWhenTheyHaveCaughtUp() throws Exception {
    int keys = 300;
    long start = proxy.put("other", 1);
    long old = proxy.put("k7", 1);
    List<Call<WatchRequest, WatchResponse>> clients = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Call<WatchRequest, WatchResponse> client = proxy.call(WatchGrpc.getWatchMethod());
      clients.add(client);
      for (int key = 0; key < keys; key++) {
        client.send(create("k" + key, start));
      }
      List<WatchResponse> responses = new ArrayList<>();
      while (responses.size() <= keys) {
        responses.add(client.next());
      }
      assertThat(responses.stream().filter(WatchResponse::getCreated).map(WatchResponse::getWatchId).toList())
          .isEqualTo(LongStream.range(0, keys).boxed().toList());
      assertThat(responses.stream().filter(response -> !response.getCreated()).toList())
          .singleElement()
          .matches(event -> event.getWatchId() == 7 && event.getEvents(0).getKv().getModRevision() == old);
    }

    Await.equal((long) keys, () -> proxy.memberMetric(WATCHERS));
    Await.equal(4L, () -> proxy.memberMetric(STREAMS));
    long live = proxy.put("k7", 1);
    for (Call<WatchRequest, WatchResponse> client : clients) {
      assertEvents(client, live, live);
    }
    proxy.assertNoProtectionHasActed();
  }

  @Test
  void watchesThatJoinDuringWritesGetEachEventOnce() throws Exception {
    long first = proxy.put("k", 1);
    Map<Call<WatchRequest, WatchResponse>, Long> starts = new LinkedHashMap<>();
    for (int i = 0; i < 20; i++) {
      long start = Math.max(first, proxy.put("k", 1) + 3 - i % 7); // in the past or the future
      starts.put(proxy.call(WatchGrpc.getWatchMethod()).send(create("k", start)), start);
    }
    proxy.put("k", 1);
    proxy.put("k", 1);
    long last = proxy.put("k", 1);

    for (Map.Entry<Call<WatchRequest, WatchResponse>, Long> watch : starts.entrySet()) {
      assertThat(watch.getKey().next()).matches(WatchResponse::getCreated);
      assertEvents(watch.getKey(), watch.getValue(), last);
    }
    Await.equal(1L, () -> proxy.memberMetric(WATCHERS));
  }

  @Test
  void aWatchWithoutARevisionStartsAfterEveryAcknowledgedWrite() throws Exception {
    watch("k", 0);
    for (int i = 0; i < 50; i++) {
      long acknowledged = proxy.put(i % 2 == 0 ? "other" : "k", 1);
      Call<WatchRequest, WatchResponse> late = proxy.call(WatchGrpc.getWatchMethod()).send(create("k", 0));
      assertThat(late.next().getHeader().getRevision()).isEqualTo(acknowledged);
      long next = proxy.put("k", 1);
      assertEvents(late, next, next);
    }
    Await.equal(1L, () -> proxy.memberMetric(WATCHERS));
  }

  /// The ranges differ, so each response travels on another shared stream.
  @Test
  void responsesOfNearlyTheWholeBudgetTakeTurnsAndEndNoWatch() throws Exception {
    int keys = ProxiedMember.BUDGET_BYTES / 500_000;
    for (int i = 0; i < keys; i++) {
      proxy.put("k" + i, 490_000);
    }
    List<Call<WatchRequest, WatchResponse>> clients = new ArrayList<>();
    for (String end : List.of("l", "m", "n")) {
      Call<WatchRequest, WatchResponse> client = watch("unrelated", 0);
      WatchRequest.Builder range = create("k", 0).toBuilder();
      range.getCreateRequestBuilder().setRangeEnd(ByteString.copyFromUtf8(end)).setPrevKv(true);
      assertThat(client.send(range.build()).next()).matches(WatchResponse::getCreated);
      client.readAll();
      clients.add(client);
    }

    proxy.member().client().keys().delete(KeyRange.prefix("k"));

    for (Call<WatchRequest, WatchResponse> client : clients) {
      assertThat(client.next().getEventsList().stream().map(event -> event.getPrevKv().getValue().size()))
          .hasSize(keys)
          .containsOnly(490_000);
    }
    long next = proxy.put("unrelated", 1);
    for (Call<WatchRequest, WatchResponse> client : clients) {
      assertEvents(client, next, next);
    }
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    watch("shared", 0);
    Call<WatchRequest, WatchResponse> client = proxy.call(WatchGrpc.getWatchMethod());
    client.send(create("new", 1)).send(create("k", -1)).send(create("shared", 0)).send(create("brief", 0));
    client.send(WatchRequest.newBuilder().setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(3)).build());

    List<String> answers = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      WatchResponse next = client.next();
      answers.add(next.getWatchId() + (next.getCreated() ? " created" : "") + (next.getCanceled() ? " canceled" : ""));
    }

    assertThat(answers).containsExactly("0 created", "-1 created canceled", "2 created", "3 created", "3 canceled");
  }

  @Test
  void onlyTheWatchFromACompactedRevisionEnds() throws Exception {
    long old = proxy.put("k", 1);
    long compacted = proxy.put("k", 1);
    proxy.member().client().keys().compact(compacted, true);
    Call<WatchRequest, WatchResponse> live = watch("k", 0);

    assertThat(watch("k", old).next().getCompactRevision()).isEqualTo(compacted);

    long next = proxy.put("k", 1);
    assertEvents(live, next, next);
  }

  @Test
  void progressGoesOnlyToTheClientThatAsks() throws Exception {
    Call<WatchRequest, WatchResponse> silent = watch("k", 0);
    Call<WatchRequest, WatchResponse> asking = watch("k", 0);
    long revision = proxy.put("other", 1);

    asking.send(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()).build());

    assertThat(asking.next().getHeader().getRevision()).isEqualTo(revision);
    long next = proxy.put("k", 1);
    assertEvents(silent, next, next);
  }

  @Test
  void underPressureAWatcherThatDoesNotReadKeepsOnlyItsRevision() throws Exception {
    Call<WatchRequest, WatchResponse> fast = watch("k", 0);
    Call<WatchRequest, WatchResponse> stalled = watch("k", 0);
    int puts = 2 * ProxiedMember.BUDGET_BYTES / 400_000;
    long last = 0;
    for (int i = 0; i < puts; i++) {
      last = proxy.put("k", 400_000);
      assertEvents(fast, last, last);
    }

    assertThat(proxy.memory.actions(Protection.WATCH_WAIT)).isOne();
    assertThat(proxy.memory.usedBytes()).isLessThan(ProxiedMember.BUDGET_BYTES / 4);
    assertEvents(stalled, last - puts + 1, last);
    Await.equal(1L, () -> proxy.memberMetric(WATCHERS));
  }

  @Test
  void aClientWithTooManyWatchesLosesOnlyItsOwnStream() throws Exception {
    Call<WatchRequest, WatchResponse> quiet = watch("k", 0);
    Call<WatchRequest, WatchResponse> greedy = proxy.call(WatchGrpc.getWatchMethod());
    greedy.readAll();
    for (int i = 0; i < 20_000; i++) {
      greedy.send(create("k", 0));
    }

    assertThat(greedy.end().getDescription()).isEqualTo("the proxy has no memory for more watches");
    assertThat(proxy.memory.actions(Protection.REFUSAL)).isOne();
    long next = proxy.put("k", 1);
    assertEvents(quiet, next, next);
  }

  @Test
  void aLongHistoryIsReadAtTheClientsPace() throws Exception {
    long first = proxy.put("k", 1);
    long last = first;
    for (int i = 0; i < 2 * ProxiedMember.BUDGET_BYTES / 400_000; i++) {
      last = proxy.put("k", 400_000);
    }

    assertEvents(watch("k", first), first, last);

    proxy.assertNoProtectionHasActed();
  }

  @Test
  void watchesOutliveTheRestartOfTheirMember() throws Exception {
    long first = proxy.put("k", 1);
    List<Call<WatchRequest, WatchResponse>> watches = List.of(watch("k", first), watch("k", first));
    for (Call<WatchRequest, WatchResponse> watch : watches) {
      assertEvents(watch, first, first);
    }

    proxy.member().kill();
    proxy.member().restart();
    proxy.put("k", 1);
    long last = proxy.put("k", 1);

    for (Call<WatchRequest, WatchResponse> watch : watches) {
      assertEvents(watch, first + 1, last);
    }
    Await.equal(1L, () -> proxy.memberMetric(WATCHERS));
  }
}
