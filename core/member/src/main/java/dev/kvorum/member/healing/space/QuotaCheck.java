package dev.kvorum.member.healing.space;

import dev.kvorum.api.healingpb.SpaceQuery;
import dev.kvorum.api.healingpb.SpaceStatus;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.state.alarm.AlarmType;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// While `NOSPACE` is raised, finds out whether all members have room again. Owned by the apply loop.
///
/// The member ID in the alarm does not matter, because any member without room would raise the alarm again. A member
/// that is down does not keep the others from writing.
final class QuotaCheck {
  private static final PeerMethod<SpaceQuery, SpaceStatus> SPACE =
      new PeerMethod<>("space", SpaceQuery.parser(), SpaceStatus.parser());

  /// Leaves the members time to begin a defragmentation, before an operator is asked for help.
  private static final int UNREPORTED_CHECKS_MAX = 10;

  private final MemberParts parts;
  private final BooleanSupplier isShrinking;
  private final AlarmClearer clearer;
  private boolean isAsking;
  private int blockedChecks;

  QuotaCheck(MemberParts parts, BooleanSupplier mayAct, BooleanSupplier isShrinking) {
    this.parts = parts;
    this.isShrinking = isShrinking;
    this.clearer = new AlarmClearer(parts, AlarmType.NOSPACE, mayAct);
  }

  void answerPeers() {
    parts.methods().answer(SPACE, (query, reply) -> parts.loop().execute(() -> reply.complete(status())));
  }

  private SpaceStatus status() {
    return SpaceStatus.newBuilder()
        .setMemberId(parts.memberId())
        .setLiveBytes(parts.state().backendSize().liveBytes())
        .setQuotaBytes(parts.config().backend().quotaBytes())
        .setIsShrinking(isShrinking.getAsBoolean())
        .build();
  }

  void check() {
    if (!clearer.isResponsible()) {
      blockedChecks = 0;
      clearer.unresolved();
    } else if (!isAsking) {
      isAsking = true;
      PeerAnswers.collect(parts, SPACE, SpaceQuery.getDefaultInstance(), SpaceStatus::getMemberId, this::answered);
    }
  }

  private void answered(PeerAnswers<SpaceStatus> peers) {
    isAsking = false;
    Map<String, SpaceStatus> members = new LinkedHashMap<>();
    members.put("this member", status());
    peers.answers().forEach((member, status) -> members.put(Survey.describe(member), status));
    boolean isAnyShrinking = members.values().stream().anyMatch(SpaceStatus::getIsShrinking);
    members.values().removeIf(status -> AlarmPolicy.hasRoom(status.getLiveBytes(), status.getQuotaBytes()));
    if (members.isEmpty() && !peers.hasEtcdMember()) {
      clearer.resolved("no member that answers uses more than " + AlarmPolicy.USED_PERCENT_MAX + "% of its quota");
    } else {
      clearer.unresolved();
    }
    blockedChecks = members.isEmpty() || isAnyShrinking ? 0 : blockedChecks + 1;
    if (blockedChecks > UNREPORTED_CHECKS_MAX) {
      parts.log().reportState(
          HealingStep.SPACE_BLOCKED,
          "NOSPACE stays raised, because more than " + AlarmPolicy.USED_PERCENT_MAX + "% of the quota is in use on "
              + String.join(", ", members.keySet()),
          "delete keys and run `etcdctl compact`, or raise --quota-backend-bytes; the alarm is then cleared "
              + "automatically");
    }
  }
}
