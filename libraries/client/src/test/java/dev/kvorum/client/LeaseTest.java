package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.ProtoWriter;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/// A lease of ten seconds through all that happens to clusters and clients.
class LeaseTest {
  private static final int TTL_SECONDS = 10;
  private static final ScriptedCalls.Ending RENEWED = renewal(TTL_SECONDS);

  private final ManualTimer time = new ManualTimer();
  private final ScriptedCalls calls = new ScriptedCalls();
  private final Lease lease =
      new Lease(
          new Requests(calls, time, Duration.ofSeconds(10)),
          42,
          Duration.ofSeconds(TTL_SECONDS).toNanos(),
          time.nanos());

  private static ScriptedCalls.Ending renewal(int ttlSeconds) {
    ProtoWriter out = new ProtoWriter(16);
    out.number(2, 42);
    out.number(3, ttlSeconds);
    return out::toByteArray;
  }

  @Test
  void isRenewedForDaysAndFailuresNow() {
    calls.then(RENEWED);
    for (int hour = 0; hour < 48; hour++) {
      calls.then(ScriptedCalls.failure(ScriptedCalls.LOST), ScriptedCalls.refusal(EtcdError.NO_LEADER), RENEWED);
      time.advance(Duration.ofHours(1));
      assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
    }
    assertThat(calls.asked().size()).isBetween(48 * 3600 / 4, 48 * 3600 / 3 + 200);
  }

  @Test
  void livesThroughAnOutageOfHalfItsTime() {
    calls.then(ScriptedCalls.failure(ScriptedCalls.UNSENT));
    time.advance(Duration.ofMillis(9_500));
    assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
    calls.then(RENEWED);
    time.advance(Duration.ofMillis(700));
    assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
    time.advance(Duration.ofSeconds(9));
    assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
  }

  @Test
  void isDoubtedAfterItsTimeAndSureAgainWhenTheClusterStillHasIt() throws Exception {
    BlockingQueue<Lease.Hold> told = new LinkedBlockingQueue<>();
    lease.onChange(told::add);
    assertThat(ScriptedStream.within("the present", told)).isEqualTo(Lease.Hold.SURE);
    calls.then(ScriptedCalls.failure(ScriptedCalls.UNSENT));
    time.advance(Duration.ofSeconds(TTL_SECONDS));
    assertThat(lease.hold()).isEqualTo(Lease.Hold.DOUBTFUL);
    assertThat(ScriptedStream.within("the doubt", told)).isEqualTo(Lease.Hold.DOUBTFUL);
    time.advance(Duration.ofMinutes(5));
    calls.then(RENEWED);
    time.advance(Duration.ofSeconds(1));
    assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
    assertThat(ScriptedStream.within("the recovery", told)).isEqualTo(Lease.Hold.SURE);
  }

  @Test
  void isDoubtedByOneWhoWakesUpTooLate() {
    calls.then(RENEWED);
    time.advance(Duration.ofSeconds(5));
    time.stall(Duration.ofSeconds(TTL_SECONDS));
    assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
    calls.then(ScriptedCalls.failure(ScriptedCalls.UNSENT));
    time.advance(Duration.ofSeconds(3));
    time.stall(Duration.ofSeconds(TTL_SECONDS));
    assertThat(lease.hold()).isEqualTo(Lease.Hold.DOUBTFUL);
  }

  @Test
  void tellsAtOnceThatItIsLostAndAsksNoMore() throws Exception {
    BlockingQueue<Lease.Hold> told = new LinkedBlockingQueue<>();
    calls.then(renewal(0));
    time.advance(Duration.ofSeconds(4));
    assertThat(lease.hold()).isEqualTo(Lease.Hold.LOST);
    lease.onChange(told::add);
    assertThat(ScriptedStream.within("the loss", told)).isEqualTo(Lease.Hold.LOST);
    time.advance(Duration.ofHours(1));
    assertThat(calls.asked()).hasSize(1);
  }

  @Test
  void whatAListenerThrowsKeepsNothingFromTheOthers() throws Exception {
    BlockingQueue<Lease.Hold> told = new LinkedBlockingQueue<>();
    lease.onChange(
        hold -> {
          if (hold == Lease.Hold.LOST) {
            throw new IllegalStateException("a listener's own trouble, wanted by this test");
          }
        });
    lease.onChange(told::add);
    calls.then(renewal(0));
    time.advance(Duration.ofSeconds(4));
    assertThat(ScriptedStream.within("the present", told)).isEqualTo(Lease.Hold.SURE);
    assertThat(ScriptedStream.within("the loss", told)).isEqualTo(Lease.Hold.LOST);
  }
}
