package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;

/// Decides what a voter does that a command has made a read replica. A pure function.
///
/// Such voters leave one at a time, when all members are healthy, all new voters vote, and one of these leads.
public record DemotionRules(Lineage lineage, ClusterHealth health, long leaderId) {
  sealed interface Decision {
    record Wait() implements Decision {}

    record Transfer(long targetId) implements Decision {}

    /// The member stops, and asks the leader to replace it with a learner.
    record Leave() implements Decision {}

    /// The other voter needs this member's vote for the removal.
    record RemoveSelf() implements Decision {}
  }

  Decision decide() {
    List<ClusterMember> members = health.membership().members();
    List<ClusterMember> staying = staying(lineage, members);
    if (!haveVotes(staying) || !members.stream().allMatch(member -> health.isHealthy(member.id()))) {
      return new Decision.Wait();
    } else if (leaderId == health.selfId()) {
      return new Decision.Transfer(staying.getFirst().id());
    }
    List<ClusterMember> voters = health.membership().voters();
    boolean isNext =
        voters.stream().filter(voter -> !staying.contains(voter)).limit(1).anyMatch(v -> v.id() == health.selfId());
    if (!isNext || !isHandedOver(lineage, members, leaderId)) {
      return new Decision.Wait();
    }
    return voters.size() == 2 ? new Decision.RemoveSelf() : new Decision.Leave();
  }

  /// Whether all new voters vote, and one of them leads.
  public static boolean isHandedOver(Lineage lineage, List<ClusterMember> members, long leaderId) {
    List<ClusterMember> staying = staying(lineage, members);
    return haveVotes(staying) && staying.stream().anyMatch(member -> member.id() == leaderId);
  }

  private static boolean haveVotes(List<ClusterMember> staying) {
    return !staying.isEmpty() && staying.stream().noneMatch(ClusterMember::isLearner);
  }

  /// A member that has joined since the command keeps its role.
  private static List<ClusterMember> staying(Lineage lineage, List<ClusterMember> members) {
    return members.stream()
        .filter(
            member -> {
              Machine machine = Roles.machineAt(lineage, member.peerUrlsOrNone());
              return machine == null ? !member.isLearner() : machine.getIsVoter();
            })
        .toList();
  }
}
