package dev.kvorum.healing.space;

import dev.kvorum.api.healingpb.SpaceQuery;
import dev.kvorum.api.healingpb.SpaceStatus;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.alarm.AlarmType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// While `NOSPACE` is raised, finds out whether all members have room again. Owned by the apply loop.
///
/// The member ID in the alarm does not matter, because any member without room would raise the alarm again. A member
/// that is down does not keep the others from writing.
final class QuotaCheck {
  private static final PeerMethod<SpaceQuery, SpaceStatus> SPACE =
      new PeerMethod<>("space", SpaceQuery.parser(), SpaceStatus.parser());

  /// Leaves the members time to begin a defragmentation, before an operator is asked for help.
  private static final int UNREPORTED_CHECKS_MAX = 10;

  private final MemberView local;
  private final BooleanSupplier isShrinking;
  private final AlarmClearer clearer;

  /// Null without `--compact-at-quota`.
  private final @Nullable QuotaCompactor compactor;

  private boolean isAsking;
  private int blockedChecks;

  QuotaCheck(MemberView local, MemberActions actions, BooleanSupplier mayAct, BooleanSupplier isShrinking) {
    this.local = local;
    this.isShrinking = isShrinking;
    this.clearer = new AlarmClearer(local, actions, AlarmType.NOSPACE, mayAct);
    this.compactor = local.config().compaction().compactsAtQuota() ? new QuotaCompactor(local, actions, clearer) : null;
  }

  void start() {
    if (compactor != null) {
      compactor.start();
    }
    local.answer(SPACE, (query, reply) -> local.loop().execute(() -> reply.complete(status())));
  }

  private SpaceStatus status() {
    return SpaceStatus.newBuilder()
        .setMemberId(local.memberId())
        .setLiveBytes(local.state().backendSize().liveBytes())
        .setQuotaBytes(local.config().backend().quotaBytes())
        .setIsShrinking(isShrinking.getAsBoolean())
        .build();
  }

  boolean isAlarmRaised() {
    return !clearer.alarms().isEmpty();
  }

  void check() {
    if (compactor != null && !isAlarmRaised()) {
      compactor.alarmEnded();
    }
    if (!clearer.isResponsible()) {
      blockedChecks = 0;
      clearer.unresolved();
    } else if (!isAsking) {
      isAsking = true;
      Survey.take(
          local.state().membership().others(local.memberId()),
          local.asking(SPACE.question(SpaceQuery.getDefaultInstance()), local.config().requestTimeoutNanos()),
          local.loop(),
          survey -> answered(survey.checked(SpaceStatus::getMemberId)));
    }
  }

  private void answered(Survey<SpaceStatus> peers) {
    isAsking = false;
    Map<String, SpaceStatus> members = new LinkedHashMap<>();
    members.put("this member", status());
    peers.given().forEach(given -> members.put(given.member().describe(), given.value()));
    boolean isAnyShrinking = members.values().stream().anyMatch(SpaceStatus::getIsShrinking);
    boolean hasEtcd = local.peers().peers().stream().anyMatch(PeerState::countsAsEtcd);
    List<SpaceStatus> all = List.copyOf(members.values());
    members.values().removeIf(status -> AlarmPolicy.hasRoom(status.getLiveBytes(), status.getQuotaBytes()));
    if (members.isEmpty() && !hasEtcd) {
      clearer.resolved("no member that answers uses more than " + AlarmPolicy.USED_PERCENT_MAX + "% of its quota");
    } else {
      clearer.unresolved();
    }
    blockedChecks = members.isEmpty() || isAnyShrinking ? 0 : blockedChecks + 1;
    boolean isBlocked = blockedChecks > UNREPORTED_CHECKS_MAX;
    if (compactor != null && !isAnyShrinking && !hasEtcd) {
      compactor.check(all, isBlocked);
    } else if (isBlocked) {
      local.healingLog().reportState(
          HealingStep.SPACE_BLOCKED,
          "NOSPACE stays raised, because more than " + AlarmPolicy.USED_PERCENT_MAX + "% of the quota is in use on "
              + String.join(", ", members.keySet()),
          "delete keys and run `etcdctl compact`, or raise --quota-backend-bytes; the alarm is then cleared "
              + "automatically");
    }
  }
}
