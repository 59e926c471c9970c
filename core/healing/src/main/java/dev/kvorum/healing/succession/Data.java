package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.healingpb.ListedMember;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.healing.join.Statuses;
import dev.kvorum.healing.log.LogOutlines;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.apply.AppliedState;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipView;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Where the facts about a member's data come from, in each phase of its life. Thread-safe.
sealed interface Data {
  MemberState.Builder describe(MemberState.Builder state);

  /// Adds what `describe` cannot read at once.
  default void complete(MemberState.Builder state, Consumer<MemberState> then) {
    then.accept(state.build());
  }

  /// Null until the member has applied its own addition. Before that, it may not know that authentication is enabled.
  default @Nullable AuthView rights() {
    return null;
  }

  /// The memory that the member's keys and leases take now.
  default long keyBytes() {
    return 0;
  }

  default boolean hasLeader() {
    return false;
  }

  /// Whether Raft has a connection to the member at that address.
  default boolean isConnectedTo(List<String> peerUrls) {
    return false;
  }

  private static @Nullable AuthView rightsOf(long memberId, MembershipView members, AuthView rights) {
    return members.member(memberId) == null ? null : rights;
  }

  private static long versionOf(AuthView rights) {
    return 2 * rights.revision() + (rights.isEnabled() ? 1 : 0); // AuthEnable does not raise the revision
  }

  private static List<ListedMember> listed(MembershipView members) {
    return members.members().stream().map(Statuses::listed).toList();
  }

  private static MemberState.Builder addContent(
      MemberState.Builder state, KvView keys, int leases, List<AlarmMember> alarms, MembershipView members) {
    alarms.forEach(alarm -> state.addAlarmsBuilder().setMemberId(alarm.memberId()).setType(alarm.type().number()));
    return state.setKeys(keys.count(KeyRange.all(), 0)).setLeases(leases).addAllRemovedIds(members.removedIds());
  }

  record Opening() implements Data {
    @Override
    public MemberState.Builder describe(MemberState.Builder state) {
      return state;
    }
  }

  /// The member takes no part in Raft, so its data does not change.
  record AtRest(MemberState facts, @Nullable AuthView rights, long keyBytes) implements Data {
    /// @param boot null without usable data
    static AtRest of(@Nullable Bootstrap boot, MemberState.Phase phase) throws IOException {
      MemberState.Builder facts = MemberState.newBuilder().setPhase(phase);
      if (boot == null) {
        return new AtRest(facts.build(), null, 0);
      }
      StateMachine machine = boot.machine();
      facts.setClusterId(boot.clusterId())
          .setMemberId(boot.memberId())
          .setLog(LogOutlines.of(boot.node().log(), List.of(), machine.backend().committedIndex()))
          .setRevision(machine.keys().currentRevision())
          .addAllMembers(listed(machine.membership().view()))
          .setAuthVersion(versionOf(machine.auth().view()))
          .setDatabaseBytes(machine.backend().size().bytes());
      MembershipView members = machine.membership().view();
      try (KvView keys = machine.view()) {
        addContent(facts, keys, machine.leases().count(), machine.alarms().get(AlarmType.NONE), members);
      }
      boolean staysOpen = phase != MemberState.Phase.PLEDGED;
      long keyBytes = staysOpen ? machine.keyBytes() : 0;
      return new AtRest(facts.build(), rightsOf(boot.memberId(), members, machine.auth().view()), keyBytes);
    }

    @Override
    public MemberState.Builder describe(MemberState.Builder state) {
      return state.mergeFrom(facts);
    }
  }

  record Running(MemberView local, long appliedAtStart) implements Data {
    @Override
    public MemberState.Builder describe(MemberState.Builder state) {
      try {
        return state.setRevision(local.state().currentRevision())
            .setDatabaseBytes(local.state().backendSize().bytes())
            .setPhase(MemberState.Phase.RUNNING)
            .setClusterId(local.clusterId())
            .setMemberId(local.memberId())
            .addAllMembers(listed(local.state().membership()))
            .setAuthVersion(versionOf(local.state().rights()))
            .setIsDamaged(local.needsReplacement())
            .setIsReady(local.isReady())
            .setHasLeader(hasLeader());
      } catch (EtcdException stopped) {
        return state.setClusterId(local.clusterId());
      }
    }

    /// A learner has no election timeout, and can remember a leader that is gone.
    @Override
    public boolean hasLeader() {
      long leader = local.raft().lead();
      boolean isVoter = local.state().membership().isVoter(local.memberId());
      PeerState peer = local.peers().of(leader);
      MemberStatus status = peer.link().isUp() ? peer.status() : null;
      return leader != 0 && (isVoter || (status != null && status.getIsLeader()));
    }

    @Override
    public long keyBytes() {
      return local.storage().keyBytes();
    }

    @Override
    public boolean isConnectedTo(List<String> peerUrls) {
      ClusterMember member = Statuses.memberAt(local.state().membership().members(), peerUrls);
      return member != null && local.peers().of(member.id()).link().isUp();
    }

    @Override
    public void complete(MemberState.Builder state, Consumer<MemberState> then) {
      AppliedState applied = local.state();
      try (KvView keys = applied.view()) {
        addContent(state, keys, applied.leaseCount(), applied.alarms(), applied.membership());
      } catch (EtcdException stopped) {
        // the state tells that by its phase
      }
      local.readLog(log -> then.accept(state.setLog(LogOutlines.of(log, List.of(), appliedAtStart)).build()));
    }

    @Override
    public @Nullable AuthView rights() {
      return rightsOf(local.memberId(), local.state().membership(), local.state().rights());
    }
  }
}
