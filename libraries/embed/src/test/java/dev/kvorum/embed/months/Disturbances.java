package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.embed.member.ShiftedMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.random.RandomGenerator;

/// Jumps of wall clocks, changes of the leader, and restarts of the third member. It records how each of them changes
/// the wall clock of the leader, which dates the backup.
final class Disturbances {
  static final int SHIFT_HOURS_MAX = 6;

  private final Cluster cluster;
  private final Agenda agenda;
  private final Warnings warnings;
  private final RandomGenerator random;
  private final List<Change> changes = new ArrayList<>();
  private int leaderChanges;

  /// From `nanos` on, the leader's wall clock is the true time plus `offsetMillis`.
  private record Change(long nanos, long offsetMillis) {}

  Disturbances(Cluster cluster, Warnings warnings, RandomGenerator random) {
    this.cluster = cluster;
    this.agenda = cluster.agenda();
    this.warnings = warnings;
    this.random = random;
    record();
  }

  private void record() {
    changes.add(new Change(agenda.now().toNanos(), cluster.leader().wallMillis() - agenda.now().toMillis()));
  }

  /// Shifts the clock of one member, or of all.
  void jump() {
    int hours = random.nextInt(-SHIFT_HOURS_MAX, SHIFT_HOURS_MAX + 1);
    shift(random.nextBoolean() ? cluster.members() : List.of(cluster.members().get(random.nextInt(3))), hours);
  }

  void shift(List<ShiftedMember> members, int hours) {
    members.forEach(member -> member.shift(Duration.ofHours(hours)));
    record();
  }

  void moveLeader(ShiftedMember next) throws InterruptedException {
    if (!next.isLeader()) {
      var request = MoveLeaderRequest.newBuilder().setTargetID(next.node().member().memberId()).build();
      var answer = cluster.submitAsRoot(cluster.leader(), "etcdserverpb.Maintenance/MoveLeader", request);
      agenda.await(next + " leads", Cluster.ELECTION, next::isLeader);
      leaderChanges++;
      record();
      agenda.await("the transfer is confirmed", Cluster.ELECTION, answer::isDone);
      assertThat(answer).isCompleted();
    }
  }

  /// A stop or a kill. Only during this step may the members log warnings.
  void restart(Agenda.Step whileDown) throws Exception {
    assertThat(warnings.take()).isEmpty();
    ShiftedMember member = cluster.members().getLast();
    boolean wasLeader = member.isLeader();
    boolean isGraceful = random.nextBoolean();
    cluster.command(() -> member.end(isGraceful));
    List<ShiftedMember> others = cluster.lasting();
    agenda.await("a leader", Duration.ofMinutes(10), () -> others.stream().anyMatch(ShiftedMember::isLeader));
    if (wasLeader) {
      leaderChanges++;
      record();
    }
    whileDown.run();
    cluster.command(member::start);
    cluster.awaitReady();
    agenda.pass(Cluster.ELECTION.multipliedBy(3));
    assertThat(warnings.take()).noneMatch(line -> line.startsWith("ERROR"));
  }

  int leaderChanges() {
    return leaderChanges;
  }

  long leaderWallMillis(Duration time) {
    return time.toMillis() + between(time, time).getFirst().offsetMillis();
  }

  /// Whether no clock has jumped, and the leader has not changed.
  boolean isSteady(Duration from, Duration to) {
    return between(from, to).size() == 1;
  }

  /// The largest error of an age, by the leaders' clocks, of something that has happened since `from`.
  Duration spreadSince(Duration from) {
    LongSummaryStatistics offsets =
        between(from, agenda.now()).stream().mapToLong(Change::offsetMillis).summaryStatistics();
    return Duration.ofMillis(offsets.getMax() - offsets.getMin());
  }

  /// Begins with the change that is in force at `from`.
  private List<Change> between(Duration from, Duration to) {
    int first = (int) changes.stream().filter(change -> change.nanos() <= from.toNanos()).count() - 1;
    int end = (int) changes.stream().filter(change -> change.nanos() <= to.toNanos()).count();
    return changes.subList(Math.max(0, first), Math.max(1, end));
  }
}
