package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.JoinRequest;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.DamageRemedy;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.host.HealingStep;
import java.io.IOException;

/// What a running member does when it cannot keep its data: it asks to be replaced. Owned by the apply loop.
public final class Quarantine {
  private static final String REPLACEMENT =
      "the member serves no clients. It sets its data aside and joins again, when the others are a healthy majority";

  private final MemberView local;
  private final MemberActions actions;
  private final MemberDirectory directory;
  private final SetAside setAside;
  private final JoinClient leader;
  private final boolean isReplaceable;
  private boolean awaitsReplacement;

  public Quarantine(MemberView local, MemberActions actions) {
    this.local = local;
    this.actions = actions;
    this.directory = new MemberDirectory(local.world().disk(), local.config());
    this.setAside = new SetAside(local.world(), local.config());
    this.leader = new JoinClient(local);
    this.isReplaceable = local.startCheck().replacesData(local.config());
  }

  /// The member has found damage. The finding is recorded before the member asks to be replaced. Any thread.
  public void begin(String finding) {
    DamageRemedy remedy = new DamageRemedy(local.config(), isAlone());
    local.healingLog().report(HealingStep.DAMAGE_FOUND, finding, next(finding, remedy, isReplaceable));
    local.loop().execute(() -> record(finding));
  }

  /// What follows a finding. An only member has no cluster to join again.
  public static String next(String finding, DamageRemedy remedy, boolean isReplaceable) {
    return isReplaceable && !remedy.isAlone() ? REPLACEMENT : "the member serves no clients; " + remedy.advice(finding);
  }

  private void record(String finding) {
    try {
      directory.markDamaged(finding);
    } catch (IOException e) {
      leader.waitBecause(Obstacles.diskFailure(e), () -> record(finding));
      return;
    }
    awaitReplacement();
  }

  /// Restarts the member as soon as the leader would replace it.
  void awaitReplacement() {
    if (isReplaceable && !awaitsReplacement) {
      awaitsReplacement = true;
      askLeader();
    }
  }

  boolean isAlone() {
    return local.knownMembers().members().size() == 1;
  }

  private void askLeader() {
    if (isAlone()) {
      local.loop().schedule(local.electionNanos(), this::askLeader);
      return;
    }
    try {
      boolean hasData = local.world().disk().exists(local.config().memberDir());
      Obstacle own = hasData ? setAside.obstacle() : null;
      if (own == null) {
        long freeBytes = hasData ? setAside.freeBytes() : Long.MAX_VALUE;
        leader.ask(JoinRequest.Kind.CHECK, freeBytes, actions::restart, this::askLeader);
      } else {
        leader.waitBecause(own, this::askLeader);
      }
    } catch (IOException e) {
      leader.waitBecause(Obstacles.diskFailure(e), this::askLeader);
    }
  }
}
