package dev.kvorum.sim.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.simdisk.SimDisk;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Members have been removed, and `--initial-cluster` still lists them.
class ShrunkClusterTest {
  private static HealingStage shrink(int from, int to) {
    HealingStage run = new HealingStage(from);
    List.copyOf(run.cluster.nodes().subList(to, from)).forEach(run::remove);
    return run;
  }

  private static void copyAll(HealingStage run) {
    run.cluster.members().forEach(node -> run.volume(node).restoreFiles(node.disk().copy()));
  }

  @Test
  void threeOfFiveStartOnCopies() {
    HealingStage run = shrink(5, 3);
    List<Long> before = run.voters();

    copyAll(run);

    run.assertHeals();
    assertThat(run.voters()).isEqualTo(before);
  }

  @Test
  void threeOfFiveReplaceAMember() {
    HealingStage run = shrink(5, 3);
    run.volume(run.leader()).wipe();
    run.assertHeals();
  }

  /// The other two may have joined again after the copy was made, and are then a majority.
  @Test
  void oneOfThreeStartsOnACopyWhenItsListIsCorrected() {
    HealingStage run = shrink(3, 1);
    Node node = run.leader();
    node.kill();
    run.assertHeals();

    copyAll(run);
    run.assertWaits(node, "no leader confirms it");

    node.configure(options -> options.withInitial(run.cluster.listedVoters()));
    node.kill();
    run.assertHeals();
  }

  @Test
  void copiesWaitForListedMembersThatWereAddedLater() {
    HealingStage run = new HealingStage(3);
    List<Node> first = List.copyOf(run.cluster.nodes());
    List<SimDisk> copies = first.stream().map(node -> node.disk().copy()).toList();
    List<Node> added = run.cluster.addMachines(2);
    added.forEach(Node::healSoon);
    run.assertHeals();
    first.forEach(node -> node.configure(options -> options.withInitial(run.cluster.listedVoters())));

    run.isolate(added);
    first.forEach(node -> run.volume(node).restoreFiles(copies.get(first.indexOf(node))));
    run.assertWaits(first.getFirst(), "no leader confirms it");
    run.stage.pass(30 * Stage.SECOND);
    assertThat(first).noneMatch(Node::isReady);

    run.cluster.judgeOnly(Set.of("runs"));
    added.forEach(node -> run.volume(node).wipe());
    run.cluster.network().heal();
    run.awaitHealth();
    assertThat(run.readCanary(added.getFirst())).contains(Canary.VALUE);
  }
}
