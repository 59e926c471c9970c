package dev.kvorum.inspect.activity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.ClientDelay;
import dev.kvorum.api.inspectpb.TopResponse;
import dev.kvorum.api.inspectpb.Traffic;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.request.Resource;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ActivityRecorderTest {
  private final SteppedClock clock = new SteppedClock(0);
  private final ActivityRecorder recorder = new ActivityRecorder(clock, Runnable::run, 7, () -> 0);

  private void record(Object request, String client, long sentBytes, long nanos) {
    Caller caller =
        new Caller(null, null, client, Runnable::run).with(new RequestTrace());
    caller.trace().start(clock);
    clock.advance(nanos);
    recorder.record(new EndedRequest("etcdserverpb.KV/Put", request, caller, 10, sentBytes, "", clock.nanos()));
  }

  private Caller begin(String certificateName, String remote) {
    RequestTrace trace = new RequestTrace();
    trace.start(clock);
    return new Caller(null, certificateName, remote, Runnable::run).with(trace);
  }

  private void end(Caller caller) {
    recorder.record(new EndedRequest("etcdserverpb.KV/Put", put("k"), caller, 10, 0, "", clock.nanos()));
  }

  private void delay(Caller caller, Resource resource, long nanos) {
    clock.advance(nanos);
    caller.trace().delayed(resource, nanos);
    end(caller);
  }

  private void refuse(Caller caller, Resource resource) {
    caller.trace().overShare(resource);
    end(caller);
  }

  private static String row(ClientDelay row) {
    return "%s %s d%d r%d n%d %s n%d"
        .formatted(
            row.getClient(), row.getResource(), row.getTotal().getDelayed(), row.getTotal().getRefused(),
            row.getTotal().getNanos(), row.getConnection(), row.getOfConnection().getNanos());
  }

  private static Request put(String key) {
    return Request.Put.of(Bytes.utf8(key), Bytes.EMPTY);
  }

  private TopResponse summary(int seconds) {
    CompletableFuture<TopResponse> answer = new CompletableFuture<>();
    recorder.summarize(seconds, Reply.of(answer::complete, answer::completeExceptionally));
    return answer.join();
  }

  private static Map<String, Long> writes(List<Traffic> rows) {
    return rows.stream().collect(Collectors.toMap(row -> row.getName().toStringUtf8(), Traffic::getWrites));
  }

  @Test
  void oldRequestsLeaveTheWindow() {
    record(put("/registry/pods/default/web/0"), "[::1]:1", 0, 1);
    clock.advance(TimeUnit.SECONDS.toNanos(105));
    record(put("flat"), "[::1]:2", 0, 1);

    assertThat(writes(summary(60).getPrefixesList())).containsOnlyKeys("flat");
    assertThat(summary(60).getWindowMillis()).isEqualTo(65_000);
    assertThat(writes(summary(300).getPrefixesList())).containsOnlyKeys("flat", "/registry/pods/default/");
    assertThat(writes(summary(300).getClientsList())).isEqualTo(Map.of("[::1]", 2L));
    assertThat(summary(300).getWindowMillis()).isEqualTo(105_000);

    clock.advance(TimeUnit.SECONDS.toNanos(310));
    assertThat(summary(9_999).getPrefixesList()).isEmpty();
  }

  @Test
  void manyQuietPrefixesAppearAsTheirParentAndNoRequestIsLost() {
    for (int i = 0; i < 20_000; i++) {
      record(put(i % 10 == 0 ? "/users/busy/name" : "/users/" + i + "/name"), "host" + i + ":1", 0, 10_000_000);
    }

    TopResponse top = summary(300);

    Map<String, Long> prefixes = writes(top.getPrefixesList());
    assertThat(prefixes).containsEntry("/users/busy/", 2_000L);
    assertThat(prefixes.get("/users/")).isGreaterThan(18_000L - TrafficTable.ROWS_MAX);
    assertThat(top.getPrefixesList().stream().mapToLong(Traffic::getWrites).sum()).isEqualTo(20_000);
    assertThat(top.getClientsList().stream().mapToLong(Traffic::getWrites).sum()).isEqualTo(20_000);
  }

  @Test
  void highLoadIsEstimatedButLargeAndSlowRequestsAreExact() {
    for (int i = 0; i < 200_000; i++) {
      record(put("/load/k"), "client" + i % 2 + ":1", 0, 1_000);
    }
    record(put("/large/k"), "other:1", 1 << 20, 1);
    record(put("/slow/" + "k".repeat(1_000)), "other:1", 0, 5_000);

    TopResponse top = summary(60);

    assertThat(writes(top.getClientsList()).get("client0")).isBetween(95_000L, 105_000L);
    assertThat(writes(top.getClientsList()).get("client1")).isBetween(95_000L, 105_000L);
    assertThat(writes(top.getPrefixesList())).containsEntry("/large/", 1L).containsEntry("/slow/", 1L);
    assertThat(top.getSlowestCount()).isEqualTo(ActivitySummary.SLOWEST_MAX);
    assertThat(top.getSlowest(0).getKey().toStringUtf8()).startsWith("/slow/").hasSize(256);
  }

  @Test
  void theErrorsOfTheIntervalsAverageOut() {
    for (int i = 0; i < 75_000; i++) {
      record(put("k"), "a:1", 0, 4_000_000);
    }

    assertThat(summary(300).getTotal().getWrites()).isBetween(73_000L, 77_000L);
  }

  @Test
  void aDelayedClientHasTheNameThatFairAdmissionUses() {
    Caller user = begin("certificate", "a:1");
    user.trace().signedIn("ann");
    delay(user, Resource.LARGE_READS, 30);
    delay(begin("certificate", "a:2"), Resource.LOG, 20);
    delay(begin("", "[::1]:3"), Resource.LOG, 10);
    Caller refused = begin("certificate", "a:4");
    refused.trace().signedIn("ann");
    refuse(refused, Resource.MEMORY);
    end(begin("not delayed", "a:5"));

    assertThat(summary(60).getDelaysList())
        .map(ActivityRecorderTest::row)
        .containsExactly(
            "certificate memory d0 r1 n0 a:4 n0", "ann large_reads d1 r0 n30 a:1 n30",
            "certificate log d1 r0 n20 a:2 n20", "[::1] log d1 r0 n10 [::1]:3 n10");
    assertThat(recorder.delays(60, 2)).isEqualTo(summary(60).getDelaysList().subList(0, 2));
    clock.advance(TimeUnit.SECONDS.toNanos(70));
    assertThat(recorder.delays(60, 2)).isEmpty();
  }

  @Test
  void aRequestThatIsCanceledBeforeItsTurnCountsAsDelayed() {
    Caller caller = begin("", "a:1");
    caller.trace().waiting(Resource.LOG, clock.nanos());
    clock.advance(500);
    end(caller);

    assertThat(recorder.delays(60, 9)).map(ActivityRecorderTest::row).containsExactly("a log d1 r0 n500 a:1 n500");
  }

  @Test
  void theNoisyConnectionIsFoundAmongManyOfOneClientOnSeveralMembers() {
    for (int port = 0; port < 1_000; port++) {
      delay(begin("apiserver", "a:" + port), Resource.LOG, 1);
      delay(begin("apiserver", "noisy:7"), Resource.LOG, 100);
    }
    TopResponse first = summary(60);
    clock.advance(TimeUnit.SECONDS.toNanos(100));
    delay(begin("apiserver", "b:1"), Resource.LOG, 90_000);
    ActivitySummary merged = new ActivitySummary();
    merged.addAll(summary(60));
    merged.addAll(first);

    assertThat(merged.message(Counts::requests, 20).getDelaysList())
        .map(ActivityRecorderTest::row)
        .containsExactly("apiserver log d2001 r0 n191000 noisy:7 n100000");
  }

  @Test
  void manyDelayedClientsAreMergedAndNoDelayIsLost() {
    for (int i = 0; i < 1_000; i++) {
      delay(begin("client" + i, "a:" + i), Resource.WORKERS, 1);
    }
    List<ClientDelay> delays = summary(60).getDelaysList();

    assertThat(delays).hasSizeLessThanOrEqualTo(BoundedTable.ROWS_MAX);
    assertThat(delays.getFirst().getClient()).isEmpty();
    assertThat(delays.stream().mapToLong(row -> row.getTotal().getDelayed()).sum()).isEqualTo(1_000);
  }

  @Test
  void aFloodHidesNeitherASlowRequestNorARefusal() {
    for (int i = 0; i < 50_000; i++) {
      delay(begin("flood", "a:1"), Resource.LOG, 100_000);
    }
    record(put("slow"), "b:1", 0, 50_000);
    refuse(begin("refused", "c:1"), Resource.LOG);
    TopResponse top = summary(60);

    assertThat(top.getSlowestList())
        .map(slow -> slow.getClient() + " " + slow.getResource() + " " + slow.getDelayNanos())
        .containsExactly("a:1 log 100000", "b:1  0");
    assertThat(top.getDelays(0).getTotal().getDelayed()).isBetween(45_000L, 55_000L);
    assertThat(row(top.getDelays(1))).isEqualTo("refused log d0 r1 n0 c:1 n0");
  }

  @Test
  void waitingForALockIsNotSlowness() {
    record(LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).build(), "a:1", 0, 1_000_000_000);

    assertThat(writes(summary(60).getPrefixesList())).containsEntry("lock", 1L);
    assertThat(summary(60).getSlowestList()).isEmpty();
  }
}
