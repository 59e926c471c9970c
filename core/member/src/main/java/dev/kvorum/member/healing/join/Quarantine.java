package dev.kvorum.member.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.bootstrap.DamageMarker;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a running member does once it knows of damage: it records the finding, avoids leadership, and asks to be
/// replaced. Owned by the apply loop.
public final class Quarantine {
  static final String REPLACEMENT =
      "the member serves no clients. It sets its data aside and joins again, when the others are a healthy majority";

  private final MemberParts parts;
  private final Survey survey;
  private final @Nullable Runnable restart;
  private final DamageMarker marker;
  private final SetAside setAside;
  private final JoinClient leader;

  private boolean isRecorded;
  private int transfers;

  /// @param restart starts the replacement; null if that is left to an operator
  public Quarantine(MemberParts parts, Survey survey, @Nullable Runnable restart) {
    this.parts = parts;
    this.survey = survey;
    this.restart = restart;
    this.marker = new DamageMarker(parts.world().disk(), parts.config());
    this.setAside = new SetAside(parts.world(), parts.config());
    this.leader = new JoinClient(parts);
  }

  /// Any thread.
  public void begin(String finding) {
    String next = restart != null ? REPLACEMENT : "the member serves no clients; " + marker.remedy();
    parts.log().report(HealingStep.DAMAGE_FOUND, finding, next);
    parts.loop().execute(() -> step(finding));
    parts.loop().execute(this::avoidLeadership);
  }

  private void step(String finding) {
    Runnable again = () -> step(finding);
    try {
      if (!isRecorded) {
        marker.write(finding);
        isRecorded = true;
      }
      if (restart != null) {
        Obstacle own = setAside.obstacle();
        if (own == null) {
          leader.ask(JoinRequest.Kind.CHECK, setAside.freeBytes(), restart, again);
        } else {
          leader.waitBecause(own, again);
        }
      }
    } catch (IOException e) {
      leader.waitBecause(Obstacles.diskFailure(e), again);
    }
  }

  private void avoidLeadership() {
    Runnable later = () -> parts.loop().schedule(parts.electionNanos(), this::avoidLeadership);
    if (parts.raftLoop().status().leader()) {
      survey.refresh(() -> transferLeadership(later));
    } else {
      later.run();
    }
  }

  private void transferLeadership(Runnable done) {
    List<Long> heirs =
        parts.state().membership().voters().stream()
            .map(ClusterMember::id)
            .filter(id -> survey.isHealthy(id) || survey.isEtcd(id))
            .toList();
    if (heirs.isEmpty()) {
      done.run();
    } else {
      parts.raftLoop().transferLeader(heirs.get(transfers++ % heirs.size()), done, why -> done.run());
    }
  }
}
