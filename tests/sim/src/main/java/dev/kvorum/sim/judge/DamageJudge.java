package dev.kvorum.sim.judge;

import dev.kvorum.member.Member;
import dev.kvorum.member.host.HealingEvent;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.raft.Message;
import dev.kvorum.sim.Excuse;
import dev.kvorum.sim.cluster.Canary;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.net.SentDatabase;
import dev.kvorum.sim.world.SimHost;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// *No damaged value served once known.* A member serves no data after it has reported damage. Before that, it may
/// serve or send a changed [Canary] only if its checksums fit the change.
public final class DamageJudge {
  private static final String NAME = "no damaged value served once known";

  private final Cluster cluster;
  private final Set<@Nullable SimHost> informed = new HashSet<>();

  public DamageJudge(Cluster cluster) {
    this.cluster = cluster;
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
      cluster.excuse(Excuse.CHANGED_VALUE);
      if (!cluster.ledger().differs(node.id())) {
        cluster.found(NAME, node.name() + " serves a value that contradicts its checksums");
      }
    }
  }

  public void sent(SentDatabase database) {
    Message snapshot = database.message();
    long changed = cluster.ledger().hasChangedCanary(snapshot.from()) ? Canary.changedRevision(database.bytes()) : 0;
    if (changed == 0) {
      return;
    }
    if (!cluster.ledger().differs(snapshot.from())) {
      cluster.found(NAME, "%x sends a database that contradicts its checksums".formatted(snapshot.from()));
    }
    Node receiver = cluster.nodeOf(snapshot.to());
    Member member = receiver == null ? null : receiver.member();
    boolean hasRightValue = member != null && member.currentRevision() >= changed;
    SimHost process = receiver == null ? null : receiver.host();
    cluster.ledger().offeredChangedCanary(snapshot.to());
    database.onAccepted(
        () -> {
          boolean isIntact = cluster.ledger().isIntact(snapshot.to());
          if (hasRightValue && isIntact && receiver != null && receiver.host() == process) {
            cluster.found("right data is kept", receiver.name() + " gives up its value for the leader's changed one");
          }
          cluster.count("run: a changed value is copied to a member that lacks the key");
          cluster.ledger().damaged(snapshot.to());
        });
  }
}
