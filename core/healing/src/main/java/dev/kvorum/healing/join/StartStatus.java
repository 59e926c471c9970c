package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.Invariant;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerSettings;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's [StartState], role and settings, as it reports them to its peers and to operators. Any thread may read.
/// The starting thread changes the state, and later the owner of the member's lineage.
public final class StartStatus {
  private static final Logger LOG = LoggerFactory.getLogger(StartStatus.class);

  private final Roles roles;
  private final MemberSettings settings;
  private final Consumer<StartState> onState;
  private volatile StartState state = StartState.OPENING;
  private volatile @Nullable Obstacle obstacle;

  /// @param onState hears each state that the member enters
  public StartStatus(Roles roles, MemberSettings settings, Consumer<StartState> onState) {
    this.roles = roles;
    this.settings = settings;
    this.onState = onState;
  }

  /// For a running member that takes no part in `etcdctl cluster`.
  public static StartStatus running(MemberConfig flags) {
    StartStatus status = new StartStatus(Roles.byFlags(flags), PeerSettings.of(flags).build(), state -> {});
    status.state = StartState.RUNNING;
    return status;
  }

  public Roles roles() {
    return roles;
  }

  public MemberSettings settings() {
    return settings;
  }

  public StartState state() {
    return state;
  }

  /// Why the member stays in its state. Null if nothing unusual is in the way.
  public @Nullable Obstacle obstacle() {
    return obstacle;
  }

  /// A start begins. It may be the second of its process, if the data directory was locked.
  public void begin() {
    enter(StartState.OPENING);
  }

  /// Does nothing if the member is in that state.
  public void moveTo(StartState next) {
    if (next != state) {
      if (!state.leadsTo(next)) {
        throw Invariant.unreachable("no transition leads from " + state + " to " + next);
      }
      enter(next);
    }
  }

  private void enter(StartState next) {
    state = next;
    obstacle = null;
    if (roles.flags().healing().autoJoin()) { // any other member logs its start as etcd does
      LOG.atInfo().addKeyValue("state", next.label()).log("the member has entered a new state");
    }
    onState.accept(next);
  }

  public void waitsBecause(@Nullable Obstacle why) {
    obstacle = why;
  }

  public MemberStatus.Builder addTo(MemberStatus.Builder status) {
    Obstacle why = obstacle;
    Lineage lineage = roles.lineage();
    status.setStartState(state.label()).setSettings(settings);
    if (why != null) {
      status.setObstacle(why);
    }
    return lineage.getPlanId() == 0 ? status : status.setLineage(lineage);
  }
}
