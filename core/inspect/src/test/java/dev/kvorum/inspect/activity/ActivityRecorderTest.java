package dev.kvorum.inspect.activity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.TopResponse;
import dev.kvorum.api.inspectpb.Traffic;
import dev.kvorum.api.v3lockpb.LockRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Login;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.call.RequestTrace;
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
        new Caller(null, null, client, Runnable::run, MemoryBudget.Account.FREE, Login.NOBODY, new RequestTrace());
    caller.trace().start(clock);
    clock.advance(nanos);
    recorder.record(new EndedRequest("etcdserverpb.KV/Put", request, caller, 10, sentBytes, "", clock.nanos()));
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
  void waitingForALockIsNotSlowness() {
    record(LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).build(), "a:1", 0, 1_000_000_000);

    assertThat(writes(summary(60).getPrefixesList())).containsEntry("lock", 1L);
    assertThat(summary(60).getSlowestList()).isEmpty();
  }
}
