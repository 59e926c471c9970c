package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// The steps of `docs/operating/migration.md`, under load. No voter may be replaced or find damage meanwhile.
final class Migration {
  private static final List<String> ALARMING_STEPS =
      List.of("damage_found", "hash_mismatch", "set_aside", "member_removed");

  /// More than the log keeps for a follower.
  private static final int WRITES_FOR_SNAPSHOT = 150;

  private final AllFeaturesCluster members;
  private final Load load;
  private final Map<Long, Boolean> membership;
  private final long alarmingSteps;

  Migration(AllFeaturesCluster members, Load load) {
    this.members = members;
    this.load = load;
    this.membership = new HashMap<>(members.membership());
    this.alarmingSteps = countAlarmingSteps();
  }

  /// @param findings of `doctor` while the cluster is mixed
  void moveBack(Program older, MigrationManual manual, List<String> findings) {
    DoctorRun doctor = members.doctor();
    assertThat(doctor.codes()).as(doctor.output()).isEmpty();

    Node replica = members.nodes().getLast();
    String replicaId = Long.toHexString(replica.id());
    assertThat(doctor.output()).contains("Remove member " + replica.name() + " (" + replicaId + ")");
    members.removeReplica(replica);
    membership.remove(replica.id());
    if (doctor.output().contains("Defragment member ")) {
      members.etcdctl("defrag --cluster");
    }
    assertThat(members.doctor().output()).contains("No findings").doesNotContain("Before a move back");

    members.saveSnapshot();

    for (Node node : members.voters()) {
      move(node, older, manual::change);
      doctor = members.doctor();
      boolean isMixed = !node.equals(members.voters().getLast());
      assertThat(doctor.codes()).as(doctor.output()).isEqualTo(isMixed ? findings : List.of());
    }
    new FeatureUse(members, load).putUntilAcknowledged(members.leader(), AllFeaturesCluster.LIMITED_PREFIX + "2nd", 0);
  }

  /// Moves the voters, and then the read replicas.
  void moveAll(Program program, UnaryOperator<List<String>> change) {
    members.voters().forEach(node -> move(node, program, change));
    for (Node replica : members.nodes().stream().filter(node -> !members.voters().contains(node)).toList()) {
      replica.stop();
      members.start(replica, program, change);
      requireUnharmed();
    }
  }

  void moveForward() {
    moveAll(Program.underTest(), flags -> flags);
    Node replica = members.addReplica();
    membership.put(replica.id(), true);
    new FeatureUse(members, load).requireQuota(replica);
    requireUnharmed();
    DoctorRun doctor = members.doctor();
    assertThat(doctor.codes()).as(doctor.output()).isEmpty();
  }

  /// The voter stops as the leader, and leads again. So each program continues the other's backup. The first voter
  /// also gets a snapshot from the other program. That can take several stops, because a leader keeps its log for a
  /// while after it has sent one.
  private void move(Node node, Program program, UnaryOperator<List<String>> change) {
    lead(node);
    boolean needsSnapshot = node.equals(members.voters().getFirst());
    Await.until(
        node + " gets a snapshot",
        Duration.ofMinutes(3),
        () -> {
          node.stop();
          load.awaitWrites(needsSnapshot ? WRITES_FOR_SNAPSHOT : 10);
          members.start(node, program, change);
          return !needsSnapshot || node.output().contains(Node.SNAPSHOT_APPLIED);
        });
    members.etcdctl("endpoint health --cluster");
    lead(node);
    load.awaitWrites(100); // long enough for comparisons of the keys
    requireUnharmed();
  }

  /// A member that has just got a snapshot lacks the entries that the leader has not shipped yet.
  private void lead(Node node) {
    members.awaitBackup();
    members.lead(node);
    members.awaitBackup();
  }

  private void requireUnharmed() {
    load.requireEqualMembers();
    assertThat(members.membership()).isEqualTo(membership);
    assertThat(countAlarmingSteps()).isEqualTo(alarmingSteps);
  }

  private long countAlarmingSteps() {
    return members.voters().stream()
        .flatMap(node -> members.reports(node).logged().stream())
        .filter(step -> ALARMING_STEPS.contains(step.name()))
        .count();
  }
}
