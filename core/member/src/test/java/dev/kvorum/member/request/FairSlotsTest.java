package dev.kvorum.member.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.SteppedClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class FairSlotsTest {
  private static final Caller NOISY = caller("10.0.0.1:1");
  private static final Caller SAME_HOST = caller("10.0.0.1:2");
  private static final Caller QUIET = caller("10.0.0.2:1");

  private final SteppedClock clock = new SteppedClock(0);
  private final List<String> begun = new ArrayList<>();
  private final List<String> refused = new ArrayList<>();
  private final Queue<Runnable> running = new ArrayDeque<>();
  private Fairness fairness = new Fairness(true, clock, new MemoryBudget(1));
  private FairSlots slots = new FairSlots(fairness, Resource.WORKERS, () -> 1, 100);

  private static Caller caller(String remote) {
    return new Caller(null, null, remote, Runnable::run);
  }

  private void submit(Caller caller, String name, int count) {
    for (int i = 0; i < count; i++) {
      slots.submit(
          caller,
          1,
          10,
          end -> {
            begun.add(name);
            running.add(end);
          },
          why -> refused.add(name + ": " + why.text()));
    }
  }

  private void finish(int count) {
    for (int i = 0; i < count; i++) {
      running.remove().run();
    }
  }

  @Test
  void aQuietConnectionFindsTheReserveThatABusyOneHasLeft() {
    submit(NOISY, "noisy", 10);
    finish(2);
    begun.clear();

    submit(NOISY, "noisy", 1);
    submit(SAME_HOST, "quiet", 1);

    assertThat(begun).containsExactly("quiet");
  }

  @Test
  void busyConnectionsLeaveAPartOfTheReserveToTheirOwnClientAndToOthers() {
    slots = new FairSlots(fairness, Resource.MEMORY, () -> 400, 10_000);
    for (int port = 10; port < 30; port++) {
      submit(caller("10.0.0.1:" + port), "noisy", 100);
    }
    begun.clear();

    submit(SAME_HOST, "same host", 1);
    assertThat(begun).containsExactly("same host");

    for (int port = 100; port < 1_000; port++) {
      submit(caller("10.0.0.1:" + port), "noisy", 1);
    }
    submit(QUIET, "quiet", 1);
    assertThat(begun).endsWith("quiet");
  }

  @Test
  void withoutPressureTheQueueHasNoLimit() {
    submit(NOISY, "noisy", 1_000);

    assertThat(refused).isEmpty();
    assertThat(Protection.values()).allMatch(each -> fairness.budget().actions(each) == 0);
    submit(QUIET, "quiet", 2);
    assertThat(fairness.budget().actions(Protection.THREAD_WAIT)).isEqualTo(2);
  }

  @Test
  void onlyTheConnectionThatFillsTheQueueIsRefused() {
    fairness.budget().force(1);
    submit(NOISY, "noisy", 200);
    submit(SAME_HOST, "same host", 3);
    submit(QUIET, "quiet", 3);

    assertThat(refused).containsOnly("noisy: etcdserver: too many requests");
    assertThat(fairness.delays().totals(Resource.WORKERS)).isEqualTo(new Delays.Totals(87, 0, 0, 117, 0));
  }

  @Test
  void aQuietConnectionMayWaitWhenTheOtherConnectionsOfItsClientHaveFilledTheirShare() {
    fairness.budget().force(1);
    for (int port = 10; port < 16; port++) {
      submit(caller("10.0.0.1:" + port), "noisy", 200);
    }
    submit(SAME_HOST, "quiet", 1);

    assertThat(refused).containsOnly("noisy: etcdserver: too many requests");
  }

  @Test
  void manyConnectionsCannotMakeTheQueueEndless() {
    fairness.budget().force(1);
    for (int port = 0; port < 1_000; port++) {
      submit(caller("10.0.0.1:" + port), "noisy", 1);
    }

    assertThat(slots.waitingCount()).isEqualTo(200);
  }

  @Test
  void timeBeyondTheEstimateIsCharged() {
    submit(NOISY, "noisy", 5);
    submit(QUIET, "quiet", 20);
    clock.advance(1_000);
    finish(1);
    for (int i = 0; i < 10; i++) {
      finish(1);
    }

    assertThat(begun.subList(2, begun.size())).hasSize(10).containsOnly("quiet");
  }

  @Test
  void jobsWhoseClientHasGoneDoNotRun() {
    Lifetime lifetime = new Lifetime(null, 1);
    submit(NOISY.with(lifetime), "noisy", 50);
    lifetime.end();
    assertThat(refused).as("before their turn").hasSize(48);
    finish(2);

    assertThat(begun).hasSize(2);
    assertThat(refused).hasSize(48).containsOnly("noisy: context canceled");
    assertThat(fairness.delays().totals(Resource.WORKERS)).isEqualTo(new Delays.Totals(0, 48, 0, 0, 48));
  }

  @Test
  void theTraceSaysWhatARequestHasWaitedFor() {
    RequestTrace trace = new RequestTrace();
    trace.start(clock);
    submit(NOISY, "noisy", 2);
    submit(QUIET.with(trace), "quiet", 1);
    clock.advance(7);
    finish(1);

    assertThat(trace.limitedBy()).isEqualTo(Resource.WORKERS);
    assertThat(trace.delayNanos()).isEqualTo(7);
  }

  @Test
  void withoutFairAdmissionJobsRunInTheOrderOfTheirArrival() {
    fairness = new Fairness(false, clock, new MemoryBudget(1));
    slots = new FairSlots(fairness, Resource.WORKERS, () -> 1, 100);
    submit(NOISY, "noisy", 10);
    submit(QUIET, "quiet", 1);
    finish(11);

    assertThat(begun).hasSize(11).endsWith("quiet");
  }
}
