package dev.kvorum.healing.succession;

import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.log.LogOutlines;
import dev.kvorum.state.membership.MemberIds;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the members of a cluster and of its ancestors have answered. Pure functions.
///
/// @param replies the first is that of the member that has asked
record ClusterSurvey(Machines.Replies replies) {
  MemberState own() {
    return replies.states().getFirst();
  }

  /// The latest that concerns the member that has asked.
  Lineage lineage() {
    return replies.states().stream()
        .map(MemberState::getLineage)
        .reduce(Lineages.of(own()), (best, other) -> Lineages.isLater(other, best) ? other : best);
  }

  /// The answers, without those of other clusters.
  List<MemberState> reached() {
    List<Long> clusterIds = Lineages.clusterIds(lineage());
    return replies.states().stream()
        .filter(
            state ->
                state.getClusterId() == 0
                    ? state.getTokenHash() == own().getTokenHash()
                    : clusterIds.contains(state.getClusterId()))
        .toList();
  }

  @Nullable MemberState at(List<String> peerUrls) {
    return new Machines.Replies(reached(), List.of()).at(peerUrls);
  }

  /// The members with data in the latest cluster, which may be damaged.
  List<MemberState> current() {
    return reached().stream().filter(state -> state.getClusterId() == lineage().getClusterId()).toList();
  }

  /// As the member knows them that has committed the most.
  List<ListedMember> members() {
    return current().stream()
        .max(Comparator.comparingLong(state -> state.getLog().getCommitIndex()))
        .map(MemberState::getMembersList)
        .orElse(List.of());
  }

  /// Whether the members that pass `counts` are a majority of the voters.
  boolean isMajority(Predicate<MemberState> counts) {
    List<Long> voters = members().stream().filter(member -> !member.getIsLearner()).map(ListedMember::getId).toList();
    return current().stream().filter(counts).filter(s -> voters.contains(s.getMemberId())).count() > voters.size() / 2;
  }

  /// All known machines with their present roles, in the order of their names.
  List<Machine> machines() {
    Lineage lineage = lineage();
    Lineage.Builder known = lineage.toBuilder();
    Stream<ListedMember> listed = reached().stream().flatMap(state -> state.getMembersList().stream());
    for (ListedMember member : Stream.concat(members().stream(), listed).toList()) {
      if (Roles.machineAt(known.build(), member.getPeerUrlsList()) == null && member.getPeerUrlsCount() > 0) {
        String name = member.getName().isEmpty() ? MemberIds.toHex(member.getId()) : member.getName();
        known.addMachinesBuilder().setName(name).addAllPeerUrls(member.getPeerUrlsList())
            .setIsVoter(!member.getIsLearner());
      }
    }
    return known.getMachinesList().stream()
        .map(machine -> updated(machine, lineage))
        .sorted(Comparator.comparing(Machine::getName))
        .toList();
  }

  private Machine updated(Machine machine, Lineage lineage) {
    MemberState state = at(machine.getPeerUrlsList());
    Machine.Builder updated = machine.toBuilder().setTakesPart(state != null).clearMemberId();
    if (state != null) {
      updated.setName(state.getName())
          .setMemberId(state.getMemberId())
          .setIsVoter(!Roles.isReplica(lineage, state.getPeerUrlsList(), state.getHasReplicaFlag()));
    }
    return updated.build();
  }

  /// The data that a recovery continues, or null. It is of the latest cluster, has all entries that any other has
  /// committed, and would win an election against the others. Among equals, the first counts.
  ///
  /// @param clusterIds the latest first
  static @Nullable MemberState bestData(List<MemberState> states, List<Long> clusterIds) {
    for (long clusterId : clusterIds) {
      List<MemberState> holders =
          states.stream()
              .filter(state -> state.getClusterId() == clusterId && !state.getIsDamaged())
              .filter(state -> state.getLog().getLastIndex() > 0)
              .toList();
      if (!holders.isEmpty()) {
        MemberState furthest = Collections.max(holders, Comparator.comparingLong(s -> s.getLog().getCommitIndex()));
        return Collections.max(
            holders.stream().filter(s -> !LogOutlines.lacksCommitted(furthest.getLog(), s.getLog())).toList(),
            Comparator.comparing(MemberState::getLog, LogOutlines::compareAge));
      }
    }
    return null;
  }
}
