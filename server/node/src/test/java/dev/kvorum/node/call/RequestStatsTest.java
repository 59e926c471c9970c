package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.inspect.activity.ActivityRecorder;
import dev.kvorum.inspect.activity.EndedRequest;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.request.Resource;
import org.junit.jupiter.api.Test;

class RequestStatsTest {
  private static final long MILLI = 1_000_000;

  private final SteppedClock clock = new SteppedClock(0);
  private final RequestStats stats =
      new RequestStats(clock, 300 * MILLI, new ActivityRecorder(clock, Runnable::run, 1, () -> 0));

  private EndedRequest request(long millis, long delayMillis) {
    Caller caller = Caller.LOCAL.with(new RequestTrace());
    caller.trace().start(clock);
    clock.advance(millis * MILLI);
    caller.trace().delayed(Resource.LOG, delayMillis * MILLI);
    return new EndedRequest("etcdserverpb.KV/Put", "", caller, 0, 0, "", clock.nanos());
  }

  @Test
  void ofTheDelayedRequestsOneASecondIsLogged() {
    assertThat(stats.isOmittedFromLog(request(200, 190))).isFalse();
    assertThat(stats.isOmittedFromLog(request(200, 190))).isTrue();
    assertThat(stats.isOmittedFromLog(request(200, 10))).as("slow for another reason").isFalse();
    assertThat(stats.isOmittedFromLog(request(500, 490))).isFalse();
  }
}
