package dev.kvorum.sim.cluster;

import dev.kvorum.sim.client.MemberOperator;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// An operator who changes the members of a self-healing cluster by etcd's procedures, while the cluster changes them,
/// too. The operator finishes each procedure, and leaves a majority of intact voters.
final class MemberChanges {
  private static final long SECOND = 1_000_000_000L;
  private static final int MACHINES_MAX = 5;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final MemberOperator operator;
  private boolean isBusy;

  MemberChanges(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.operator = new MemberOperator(cluster, random.split());
  }

  void begin() {
    cluster.count("run: self-healing with an operator");
    scheduler.spawn(
        null,
        "member changes",
        () -> {
          while (true) {
            scheduler.sleep(random.nextLong(4 * SECOND));
            if (!cluster.isHealing()) {
              isBusy = true;
              change();
              isBusy = false;
            }
            removeSwitchedOff();
          }
        });
  }

  boolean isBusy() {
    return isBusy;
  }

  private void change() {
    List<Node> machines = cluster.members();
    Node leader = cluster.leader();
    Node node = leader != null && random.nextInt(3) == 0 ? leader : machines.get(random.nextInt(machines.size()));
    switch (random.nextInt(4)) {
      case 0 -> {
        if (machines.size() < MACHINES_MAX) {
          cluster.count("operator: addition");
          addAndStart(SelfHealing.addMachines(cluster, 1).getFirst());
        }
      }
      case 1 -> scaleDown(node);
      case 2 -> replace(node);
      default -> {
        for (long learner : cluster.configurations().newest().learners()) {
          cluster.count("operator: promotion");
          operator.promote(learner);
        }
      }
    }
  }

  /// A voter is added only if the others stay a majority, or to a single member.
  private void addAndStart(Node machine) {
    long intact = cluster.intactVotersBesides(machine);
    boolean mayVote = intact > cluster.size() / 2 || (intact == 1 && cluster.size() == 2);
    operator.add(machine, machine.isReadReplica() || !mayVote || random.nextBoolean());
    machine.startAfter(random.nextLong(SECOND << random.nextInt(3)));
  }

  private void scaleDown(Node node) {
    if (!remove(node)) {
      return;
    }
    cluster.count("operator: removal");
    node.remove();
    Map<String, List<String>> listed = cluster.listedVoters();
    cluster.members().forEach(each -> each.configure(options -> options.withInitial(listed)));
  }

  /// With `member add`, as for etcd, or without it.
  private void replace(Node node) {
    if (!remove(node)) {
      return;
    }
    cluster.count("operator: replacement");
    node.repairDisk();
    new Volume(cluster, node).wipe();
    if (random.nextBoolean()) {
      addAndStart(node);
    } else {
      node.startAfter(random.nextLong(SECOND));
    }
  }

  /// Removes members until none has the machine's URL. A machine without usable data can join again meanwhile.
  ///
  /// @return false if the other intact voters would be no majority
  private boolean remove(Node node) {
    while (true) {
      List<ClusterMember> members = operator.list();
      if (members != null) {
        ClusterMember member = memberAt(node, members);
        if (member == null) {
          return true;
        }
        boolean isBegun = cluster.ledger().isRemovedByOperator(member.id());
        if (!isBegun && cluster.intactVotersBesides(node) <= (cluster.size() - 1) / 2) {
          return false;
        }
        operator.remove(member.id());
      }
      removeSwitchedOff();
      scheduler.sleep(random.nextLong(SECOND));
    }
  }

  /// A machine can join again just before it is switched off.
  private void removeSwitchedOff() {
    List<Node> off = cluster.nodes().stream().filter(node -> node.phase() == Node.Phase.REMOVED).toList();
    List<ClusterMember> members = off.isEmpty() ? null : operator.list();
    for (Node node : off) {
      ClusterMember member = members == null ? null : memberAt(node, members);
      if (member != null) {
        operator.remove(member.id());
      }
    }
  }

  private static @Nullable ClusterMember memberAt(Node node, List<ClusterMember> members) {
    List<String> urls = Node.urls(node.name());
    return members.stream().filter(member -> member.peerUrlsOrNone().equals(urls)).findAny().orElse(null);
  }
}
