package dev.kvorum.healing.succession;

import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Invariant;
import dev.kvorum.healing.join.Obstacles;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The work of a member in the state `pledged`. The founder prepares the draft, collects the other pledges, and
/// commits. Any other member watches the founder. Owned by the starting thread.
public final class HeldPledge {
  /// In election timeouts: how long a member that is to pledge may give no answer. It restarts meanwhile.
  private static final int SILENCE_WAIT = 15;
  /// In election timeouts. A shorter absence of the founder is part of its restart.
  private static final int FOUNDER_WAIT = 5;

  public sealed interface Outcome {
    /// @param obstacle null while the plan makes progress
    record Held(@Nullable Obstacle obstacle) implements Outcome {}

    /// The plan was withdrawn or replaced, or another member has carried it out.
    record Ended() implements Outcome {}

    /// This member has committed the draft.
    record Committed() implements Outcome {}
  }

  private final Pledges pledges;
  private final Founder founder;
  private final OwnState own;
  private final StateQueries queries;
  private final Clock clock;
  private final long electionNanos;
  /// When each member has last answered as expected, or was first asked.
  private final Map<List<String>, Long> heardNanos = new HashMap<>();
  private Plan plan;
  private Draft.@Nullable Tail tail;

  HeldPledge(Pledges pledges, Founder founder, Plan plan, Draft.@Nullable Tail tail) {
    this.pledges = pledges;
    this.founder = founder;
    this.own = founder.own();
    this.queries = founder.queries();
    this.clock = founder.world().clock();
    this.electionNanos = founder.config().raft().electionNanos();
    this.plan = plan;
    this.tail = tail;
  }

  /// Prepares the draft, or asks the other members once.
  public Outcome advance() throws IOException {
    if (Lineages.idOf(own.pledge()) != Lineages.idOf(plan)) {
      return new Outcome.Ended();
    } else if (!own.isFounderOf(plan)) {
      return watchFounder();
    } else if (!plan.getIsPrepared()) {
      Plan prepared = pledges.attempt(plan, () -> founder.prepare(plan, tail));
      tail = null;
      if (prepared == null) {
        return new Outcome.Ended();
      }
      Invariant.check(prepared.getIsPrepared(), "a member without keys in its memory can prepare a draft");
      plan = prepared;
    }
    return collectPledges();
  }

  private Outcome collectPledges() throws IOException {
    own.report("stopping the members");
    StateQueries.Replies replies = queries.askParticipants(plan, queries.offer(plan));
    boolean haveAllPledged = true;
    for (Machine machine : Lineages.participants(plan.getResult())) {
      MemberState state = replies.at(machine.getPeerUrlsList());
      if (isSilent(machine.getPeerUrlsList(), state != null, SILENCE_WAIT)) {
        return withdraw(machine.getName() + " no longer answers; repeat the command");
      } else if (state != null && state.getFailedPlanId() == Lineages.idOf(plan)) {
        return withdraw(state.getFailure());
      } else if (state != null && !ClusterSurvey.allowsCommands(state)) {
        return withdraw(machine.getName() + " has restarted without --cluster-commands");
      } else if (state != null && Lineages.idOf(state.getPlan()) != Lineages.idOf(plan)) {
        return withdraw(machine.getName() + " takes part in another command");
      }
      haveAllPledged &= state != null && state.getPhase() == MemberState.Phase.PLEDGED;
    }
    return haveAllPledged ? commit(replies) : new Outcome.Held(null);
  }

  private Outcome commit(StateQueries.Replies pledged) throws IOException {
    String objection = PledgeRules.objection(plan, pledged, queries.askAbsent(plan).states());
    if (objection != null) {
      return withdraw(objection);
    } else if (!founder.world().disk().exists(founder.draft().database(plan))) {
      return withdraw("the prepared data is gone; repeat the command");
    }
    founder.draft().commit(plan);
    return new Outcome.Committed();
  }

  private Outcome watchFounder() throws IOException {
    String name = Lineages.founderName(plan);
    own.report("pledged to the plan of " + name);
    MemberState state = queries.askParticipants(plan, queries.query()).at(plan.getFounderUrlsList());
    pledges.adopt();
    if (pledges.considerOffer() || !own.pledge().equals(plan)) {
      return new Outcome.Ended();
    } else if (state != null && PledgeRules.isWithdrawn(plan, state)) {
      return withdraw(name + " has withdrawn its plan");
    }
    boolean isHeld = state != null && Lineages.idOf(state.getPlan()) == Lineages.idOf(plan);
    return new Outcome.Held(
        isSilent(plan.getFounderUrlsList(), isHeld, FOUNDER_WAIT)
            ? Obstacles.of(Pledges.cause(plan) + ", and its founder is missing", PlanRules.lostFounderAdvice(name))
            : null);
  }

  private boolean isSilent(List<String> peerUrls, boolean hasAnswered, int elections) {
    long nowNanos = clock.nanos();
    if (hasAnswered) {
      heardNanos.put(peerUrls, nowNanos);
    }
    return nowNanos - heardNanos.computeIfAbsent(peerUrls, urls -> nowNanos) >= elections * electionNanos;
  }

  private Outcome withdraw(String why) throws IOException {
    pledges.giveUp(plan, why);
    return new Outcome.Ended();
  }
}
