package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.sim.Finding;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A cluster of etcd becomes one of ours, member by member, and turns back, and so on. Each kind leads for a while
/// whenever there are both, and sends its database to members of the other.
///
/// @param way how a member makes place for the next
record Walk(Way way) implements Trial {
  enum Way {
    /// The other program goes on on its directory.
    EXCHANGE,
    /// It is removed, and a new one added as a learner, and promoted.
    REPLACE
  }

  private static final String[] FLAGS = {"--snapshot-count=40", "--snapshot-catchup-entries=10"};

  /// More than the log keeps for lagging followers.
  private static final int WRITES_MISSED = 70;

  private static final class Steps {
    final Stage stage;
    final Cluster cluster;
    final Load load;
    final List<String> mixes = new ArrayList<>();
    /// The number of snapshots sent, by sender and receiver.
    final Map<String, Long> databases = new TreeMap<>();

    Steps(Stage stage, Cluster cluster, Load load) {
      this.stage = stage;
      this.cluster = cluster;
      this.load = load;
      noteMix();
    }

    /// As "2+1": two of etcd, one of ours.
    private void noteMix() {
      long ours = cluster.nodes().stream().filter(node -> node.program().equals(stage.program())).count();
      mixes.add(cluster.nodes().size() - ours + "+" + ours);
    }

    /// Stops `node` until it needs a database, and has `next` go on on its directory.
    void exchange(Node node, Program next) {
      if (node.program().equals(stage.program())) {
        node.stop();
      } else {
        node.stopAfterClients();
      }
      load.awaitWrites(WRITES_MISSED);
      Node sender = senderFor(next);
      long before = node.logged(Node.SNAPSHOT_APPLIED);
      node.restartAs(next);
      settle(sender, node, before);
    }

    void replace(Node node, Program next) {
      cluster.remove(node);
      node.close();
      load.awaitWrites(WRITES_MISSED);
      Node sender = senderFor(next);
      Node learner = cluster.add(next, true);
      cluster.promote(learner);
      settle(sender, learner, 0);
    }

    /// Has one of the other kind lead, as long as there is one.
    private Node senderFor(Program receiver) {
      cluster.up().stream().filter(node -> !node.program().equals(receiver)).findAny().ifPresent(cluster::lead);
      return cluster.leader();
    }

    /// All are equal, whichever kind leads.
    private void settle(Node sender, Node joined, long databasesBefore) {
      noteMix();
      load.requireEqualMembers();
      long taken = joined.logged(Node.SNAPSHOT_APPLIED) - databasesBefore;
      databases.merge(sender.program() + " to " + joined.program(), taken, Long::sum);
      for (Program kind : List.of(stage.program(), stage.other())) {
        cluster.nodes().stream().filter(node -> node.program().equals(kind)).findAny().ifPresent(cluster::lead);
        load.goOn(500_000_000L);
        load.requireEqualMembers();
      }
    }
  }

  @Override
  public String run(Stage stage) {
    int members = stage.members();
    try (Cluster cluster = stage.start(Collections.nCopies(members, stage.other()), FLAGS);
        Load load = Load.begin(cluster, stage.random(), 10)) {
      // once all are of 3.7 so is the cluster, and no member of 3.6 comes back without a downgrade
      int oursMost = stage.other().version().startsWith("3.7.") ? members : members - 1;
      Steps steps = new Steps(stage, cluster, load);
      for (int i = 0; i < stage.times(); i++) {
        Program next = i / oursMost % 2 == 0 ? stage.program() : stage.other();
        Node node = cluster.nodes().stream().filter(member -> !member.program().equals(next)).findFirst().orElseThrow();
        switch (way) {
          case EXCHANGE -> steps.exchange(node, next);
          case REPLACE -> steps.replace(node, next);
        }
      }
      if (steps.databases.containsValue(0L)) {
        throw new Finding.Found("databases are sent", steps.databases + " at " + steps.mixes);
      }
      return "%s; databases sent: %s; %s"
          .formatted(String.join(" → ", steps.mixes), steps.databases, load.judge());
    }
  }
}
