package dev.kvorum.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.ForeignKeyException;
import dev.kvorum.client.KeyRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class LeaderSelectorTest extends RecipeFixture {
  private final List<String> events = new CopyOnWriteArrayList<>();

  private void leadUntilInterrupted(HeldLock leadership) {
    events.add("elected");
    try {
      etcd.scheduler().pause(Long.MAX_VALUE, new CompletableFuture<>());
    } catch (InterruptedException e) {
      events.add(leadership.isHeld() ? "interrupted as the leader" : "interrupted after the loss");
    }
  }

  private LeaderSelector candidate(String value) {
    LeaderSelector selector = LeaderSelector.start(etcd, "election", value);
    settle();
    return selector;
  }

  @Test
  void aLeaderThatHasLostItsLeaseIsInterruptedAndCampaignsAgain() {
    LeaderSelector.start(etcd, "election", "a", this::leadUntilInterrupted);
    settle();
    revokeAllLeases();
    advance(1);
    assertThat(events).containsExactly("elected", "interrupted after the loss", "elected");
  }

  @Test
  void closingEndsTheTaskBeforeTheNextCandidateLeads() {
    LeaderSelector first = LeaderSelector.start(etcd, "election", "a", this::leadUntilInterrupted);
    settle();
    LeaderSelector withdrawn = candidate("b");
    LeaderSelector next = candidate("c");
    withdrawn.close();
    assertThat(next.leader()).contains("a");
    first.close();
    settle();
    assertThat(events).containsExactly("elected", "interrupted after the loss");
    assertThat(next.isLeader()).isTrue();
    assertThat(leases()).hasSize(1);
  }

  @Test
  void aListenerIsToldOfEachWinAndEachEnd() {
    LeaderSelector first = candidate("a");
    LeaderSelector second = candidate("b");
    second.addListener(leadership -> events.add(leadership.isPresent() ? "leads" : "follows"));
    settle();
    first.close();
    settle();
    revokeAllLeases();
    advance(1);
    second.close();
    settle();
    assertThat(events).containsExactly("follows", "leads", "follows", "leads", "follows");
  }

  @Test
  void theParticipantsAreInTheOrderInWhichTheyLead() {
    LeaderSelector first = candidate("c");
    candidate("a");
    candidate("b");
    keys.put("election/note", "not a candidate");
    assertThat(first.participants()).containsExactly("c", "a", "b");
    first.close();
    assertThat(first.participants()).containsExactly("a", "b");
  }

  enum Closing {
    SELECTOR,
    SELECTOR_FROM_AN_INTERRUPTED_THREAD,
    SELECTOR_FROM_THE_TASK,
    LEADERSHIP,
    LEADERSHIP_FROM_THE_TASK,
    CLIENT
  }

  /// Starts a leader whose task runs until `end`, and another candidate. Then closes the leader.
  ///
  /// @return the other candidate
  private LeaderSelector closeBusyLeader(Closing closing, CompletableFuture<Void> end) {
    CompletableFuture<Runnable> inTask = new CompletableFuture<>();
    LeaderTask task =
        leadership -> {
          blockUntil(inTask);
          inTask.join().run();
          blockUntil(leadership.lost());
          events.add(leadership.isHeld() ? "held" : "told to stop");
          blockUntil(end);
        };
    LeaderSelector leader = LeaderSelector.start(etcd, "election", "a", task);
    settle();
    LeaderSelector next = LeaderSelector.start(cluster.client(), "election", "b");
    settle();
    HeldLock held = leader.leadership().orElseThrow();
    Runnable close =
        switch (closing) {
          case SELECTOR, SELECTOR_FROM_THE_TASK -> leader::close;
          case SELECTOR_FROM_AN_INTERRUPTED_THREAD ->
              () -> {
                Thread.currentThread().interrupt();
                leader.close();
              };
          case LEADERSHIP, LEADERSHIP_FROM_THE_TASK -> held::close;
          case CLIENT -> etcd::close;
        };
    boolean isFromTask = closing.name().endsWith("FROM_THE_TASK");
    inTask.complete(isFromTask ? close : () -> {});
    start(Executors.callable(isFromTask ? () -> {} : close));
    assertThat(events).containsExactly("told to stop");
    assertThat(holds(held.guard())).isEqualTo(closing != Closing.CLIENT);
    return next;
  }

  @ParameterizedTest
  @EnumSource(names = "CLIENT", mode = EnumSource.Mode.EXCLUDE)
  void theNextCandidateLeadsWhenTheTaskOfAClosedLeaderHasEnded(Closing closing) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    LeaderSelector next = closeBusyLeader(closing, end);
    advance(9);
    assertThat(next.isLeader()).isFalse();
    end.complete(null);
    settle();
    assertThat(next.isLeader()).isTrue();
  }

  @ParameterizedTest
  @EnumSource
  void aTaskThatDoesNotEndLosesItsLeadershipAtTheTtl(Closing closing) {
    CompletableFuture<Void> end = new CompletableFuture<>();
    LeaderSelector next = closeBusyLeader(closing, end);
    advance(9);
    assertThat(next.isLeader()).isFalse();
    advance(2);
    assertThat(next.isLeader()).isTrue();
    end.complete(null);
  }

  @Test
  void aTaskThatThrowsIsReportedAndItsCandidateReturns() {
    LeaderSelector other = candidate("a");
    LeaderSelector selector =
        LeaderSelector.start(
            etcd, "election", "b",
            leadership -> {
              if (events.isEmpty()) {
                throw new AssertionError("expected by the test");
              }
              leadUntilInterrupted(leadership);
            });
    selector.onFailure(failure -> events.add(failure.toString()));
    other.close();
    advance(2);
    assertThat(events.getFirst()).contains("expected by the test");
    assertThat(selector.isLeader()).isTrue();
    assertThat(selector.failure()).isEmpty();
  }

  @Test
  void aTaskThatIgnoresInterruptsDelaysCloseByTheTtl() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    LeaderSelector stuck = LeaderSelector.start(etcd, "election", "a", leadership -> blockUntil(end));
    settle();
    LeaderSelector next = candidate("b");
    Future<?> closing = start(Executors.callable(stuck::close));
    assertThat(next.isLeader()).isFalse();
    advance(10);
    assertThat(closing).isDone();
    assertThat(next.isLeader()).isTrue();
    end.complete(null);
  }

  @Test
  void aForeignKeyIsReportedUntilItIsDeleted() {
    candidate("a");
    keys.put("election/notes", "data");
    LeaderSelector selector = candidate("b");
    assertThat(selector.failure()).containsInstanceOf(ForeignKeyException.class);
    keys.delete("election/notes");
    advance(3);
    assertThat(selector.failure()).isEmpty();
    assertThat(keys.get(KeyRange.all()).count()).isEqualTo(2);
  }

  @Test
  void aWaitingCandidateReportsAnOutage() {
    candidate("a");
    LeaderSelector waiting = candidate("b");
    member.kill();
    advance(11);
    assertThat(waiting.failure()).isPresent();
    member.restart();
    advance(5);
    assertThat(waiting.failure()).isEmpty();
  }

  @Test
  void closingWaitsForAResignationThatIsUnderWay() throws Exception {
    LeaderSelector selector = LeaderSelector.start(etcd, "election", "a", leadership -> member.pause());
    settle();
    settle(); // the pause is a command of its own
    Future<?> closing = start(Executors.callable(selector::close));
    advance(1);
    assertThat(closing).isNotDone();
    member.resume();
    closing.get();
    assertThat(leases()).isEmpty();
  }

  @Test
  void aTaskThatOutlivesItsLeadershipIsReported() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    LeaderSelector stuck = LeaderSelector.start(etcd, "election", "a", leadership -> blockUntil(end));
    settle();
    revokeAllLeases();
    advance(11);
    Optional<Exception> failure = stuck.failure();
    end.complete(null);
    assertThat(failure.orElseThrow()).hasMessageContaining("still runs");
    stuck.close();
  }
}
