package dev.kvorum.healing.start;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.healing.join.Obstacles;
import dev.kvorum.healing.join.OwnLog;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.join.Statuses;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingStep;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Keeps a member with the data of a replaced cluster from serving. It goes on only if it may replace that data.
/// Meanwhile it passes the lineage on to each member that asks for its status.
final class Fenced implements Step {
  private final Attempt attempt;
  private final String replacement;
  /// Null if the member may join the successor.
  private final @Nullable Obstacle obstacle;

  Fenced(Attempt attempt, OwnLog own) throws IOException {
    this.attempt = attempt;
    this.replacement = attempt.roles().describeReplacement(own.clusterId());
    this.obstacle = findObstacle(own);
    if (obstacle != null) {
      attempt.log().report(HealingStep.FENCED, obstacle.getWhy(), obstacle.getNext());
    }
  }

  private @Nullable Obstacle findObstacle(OwnLog own) throws IOException {
    MemberConfig config = attempt.config();
    Lineage lineage = attempt.roles().lineage();
    boolean isRemoved =
        own.removedIds().contains(own.memberId()) && attempt.directory().leavingId().first() != own.memberId();
    if (isRemoved || Roles.machineAt(lineage, config.advertised().peer()) == null) {
      return Obstacles.replacedAfterRemoval(replacement);
    } else if (!config.healing().allowsCommands()) {
      return Obstacles.replacedWithoutFlag(replacement);
    }
    boolean hasToken = lineage.getTokenHash() == config.cluster().tokenHash();
    return hasToken ? null : Obstacles.replacedWithOtherToken(replacement);
  }

  @Override
  public StartState state() {
    return StartState.FENCED;
  }

  @Override
  public Step run() throws IOException {
    if (obstacle == null) {
      return new WaitingForPeers(attempt, new OldData(OldData.Kind.SUPERSEDED, replacement));
    }
    attempt.peers().announce(Statuses.of(attempt.config(), state()).setIsDamaged(true));
    attempt.peers().askAll(other -> false, other -> false);
    return attempt.succession().followPeers() ? attempt.reopen() : new Pause(attempt, obstacle, this);
  }
}
