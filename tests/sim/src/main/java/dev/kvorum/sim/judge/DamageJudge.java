package dev.kvorum.sim.judge;

import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.cluster.Canary;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.SimHost;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// *No damaged value served once known.* A member may serve a changed [Canary] only until it reports the damage. If the
/// change contradicts the checksums, the member must not serve it after a start, and must not send it to a peer.
public final class DamageJudge {
  private static final String NAME = "no damaged value served once known";

  private final Cluster cluster;
  private final Set<@Nullable SimHost> informed = new HashSet<>();
  private final Set<@Nullable SimHost> changedWhileRunning = new HashSet<>();

  public DamageJudge(Cluster cluster) {
    this.cluster = cluster;
  }

  /// The canary was changed in the machine's database.
  public void changed(Node node) {
    changedWhileRunning.add(node.host());
  }

  public void reported(Node node, HealingEvent event) {
    if (event.step() == HealingStep.DAMAGE_FOUND) {
      informed.add(node.host());
    } else if (event.step() == HealingStep.SET_ASIDE) {
      informed.remove(node.host());
    }
  }

  /// The member hands `answer` to its transport.
  public void served(Node node, byte[] answer) {
    if (informed.contains(node.host())) {
      cluster.found(NAME, node.name() + " serves data after it has reported damage");
    } else if (Canary.isChangedIn(answer)) {
      cluster.count("read: changed value before the damage is known");
      if (!cluster.ledger().differs(node.id()) && !changedWhileRunning.contains(node.host())) {
        cluster.found(NAME, node.name() + " serves a value that was changed before its start");
      }
    }
  }

  public void sent(Message snapshot, byte[] database) {
    if (!cluster.ledger().hasChangedCanary(snapshot.from()) || !Canary.isChangedInDatabase(database)) {
      return;
    }
    if (cluster.ledger().differs(snapshot.from())) {
      cluster.ledger().spreadTo(snapshot.to());
    } else {
      cluster.found(NAME, "%x sends a database that contradicts its checksums".formatted(snapshot.from()));
    }
  }
}
