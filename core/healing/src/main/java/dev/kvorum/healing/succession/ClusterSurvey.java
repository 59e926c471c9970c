package dev.kvorum.healing.succession;

import dev.kvorum.api.healingpb.KnownMember;
import dev.kvorum.api.healingpb.Lineage;
import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.log.LogOutlines;
import dev.kvorum.state.membership.MemberIds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the members of a cluster and of its ancestors have answered. Pure functions.
///
/// @param replies the first is that of the member that has asked
record ClusterSurvey(StateQueries.Replies replies) {
  MemberState own() {
    return replies.states().getFirst();
  }

  /// The latest that concerns the member that has asked.
  Lineage lineage() {
    return replies.states().stream()
        .map(MemberState::getLineage)
        .reduce(Lineages.of(own()), (best, other) -> Lineages.afterHearing(best, other, own()));
  }

  /// The answers, without those of other clusters.
  List<MemberState> related() {
    List<Long> clusterIds = Lineages.clusterIds(lineage());
    return replies.states().stream()
        .filter(
            state ->
                state.getClusterId() == 0
                    ? state.getTokenHash() == own().getTokenHash()
                    : clusterIds.contains(state.getClusterId()))
        .toList();
  }

  /// The members that can take part in a plan.
  List<MemberState> reached() {
    return related().stream()
        .filter(state -> allowsCommands(state) && state.getTokenHash() == own().getTokenHash() && !isRemoved(state))
        .toList();
  }

  /// Kvorum 1.0 tells no settings, and answers only if it allows commands.
  static boolean allowsCommands(MemberState state) {
    return !state.hasSettings() || state.getSettings().getAllowsCommands();
  }

  @Nullable MemberState at(List<String> peerUrls) {
    return new StateQueries.Replies(reached(), List.of()).at(peerUrls);
  }

  /// The members with data in the latest cluster, which may be damaged.
  List<MemberState> current() {
    long clusterId = lineage().getClusterId();
    return related().stream().filter(state -> state.getClusterId() == clusterId).toList();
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

  /// The machines of a plan with their present roles and last known settings, in the order of their names.
  List<Machine> machines() {
    Lineage lineage = lineage();
    List<MemberState> reached = reached();
    List<Machine> machines = new ArrayList<>();
    for (Machine machine : knownMachines()) {
      MemberState state = new StateQueries.Replies(reached, List.of()).at(machine.getPeerUrlsList());
      if (state != null || !wasRemovedFrom(machine.getPeerUrlsList())) {
        machines.add(updated(machine, state, lineage));
      }
    }
    machines.sort(Comparator.comparing(Machine::getName));
    return machines;
  }

  /// All machines that a member has heard of, also those of removed members.
  List<Machine> knownMachines() {
    Lineage.Builder known = lineage().toBuilder();
    Stream<ListedMember> listed = related().stream().flatMap(state -> state.getMembersList().stream());
    for (ListedMember member : Stream.concat(members().stream(), listed).toList()) {
      if (Roles.machineAt(known.build(), member.getPeerUrlsList()) == null && member.getPeerUrlsCount() > 0) {
        String name = member.getName().isEmpty() ? MemberIds.toHex(member.getId()) : member.getName();
        known.addMachinesBuilder().setName(name).addAllPeerUrls(member.getPeerUrlsList())
            .setIsVoter(!member.getIsLearner());
      }
    }
    return known.getMachinesList();
  }

  private Machine updated(Machine machine, @Nullable MemberState state, Lineage lineage) {
    Machine.Builder updated = machine.toBuilder().setTakesPart(state != null).clearMemberId();
    if (state != null) {
      updated.setName(state.getName())
          .setMemberId(state.getMemberId())
          .setIsVoter(!Roles.isReplica(lineage, state.getPeerUrlsList(), state.getHasReplicaFlag()));
    }
    MemberState answer = replies.at(machine.getPeerUrlsList());
    Stream<MemberSettings> remembered =
        knownAt(machine.getPeerUrlsList()).filter(KnownMember::hasSettings).map(KnownMember::getSettings);
    Stream.concat(Stream.ofNullable(answer).filter(MemberState::hasSettings).map(MemberState::getSettings), remembered)
        .findFirst()
        .ifPresent(updated::setSettings);
    return updated.build();
  }

  private Stream<KnownMember> knownAt(List<String> peerUrls) {
    return current().stream()
        .flatMap(state -> Stream.ofNullable(KnownMembers.at(state.getKnownMembersList(), peerUrls)));
  }

  /// Whether the member runs under an ID that an operator has removed.
  boolean isRemoved(MemberState state) {
    return isRemovedId(state.getMemberId()) && wasRemovedFrom(state.getPeerUrlsList());
  }

  private boolean isRemovedId(long id) {
    return current().stream().anyMatch(state -> state.getRemovedIdsList().contains(id));
  }

  /// The members themselves remove a voter that is to be a read replica, and a silent member that joins. Both return.
  private boolean wasRemovedFrom(List<String> peerUrls) {
    Machine machine = Roles.machineAt(lineage(), peerUrls);
    boolean isToBeReplica = machine != null && !machine.getIsVoter();
    List<KnownMember> removed = knownAt(peerUrls).filter(known -> isRemovedId(known.getMember().getId())).toList();
    return members().stream().allMatch(member -> Collections.disjoint(member.getPeerUrlsList(), peerUrls))
        && !removed.isEmpty()
        && removed.stream().noneMatch(KnownMember::getIsJoining)
        && (!isToBeReplica || removed.stream().anyMatch(known -> known.getMember().getIsLearner()));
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
