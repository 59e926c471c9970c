package dev.kvorum.healing.space;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.healingpb.DefragmentClaim;
import dev.kvorum.api.healingpb.DefragmentConsent;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Clock;
import dev.kvorum.env.GoDuration;
import dev.kvorum.healing.health.ClusterHealth;
import dev.kvorum.healing.health.HealthReader;
import dev.kvorum.healing.space.DefragmentationPolicy.Attempt;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.backend.BackendSize;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.membership.ClusterMember;
import java.util.List;
import java.util.Optional;

/// Defragments this member's database when [DefragmentationPolicy] says so, the disk has room, and the member has the
/// [DefragmentationLock]. Read replicas take no part in that lock. Owned by the apply loop.
final class AutoDefragmenter {
  private static final PeerMethod<DefragmentClaim, DefragmentConsent> CLAIM =
      new PeerMethod<>("defragment-claim", DefragmentClaim.parser(), DefragmentConsent.parser());

  /// A member that only restarts is not reported as an obstacle.
  private static final int UNREPORTED_CLAIMS_MAX = 60;

  private final MemberView local;
  private final MemberActions actions;
  private final HealthReader health;
  private final Clock clock;
  private final DefragmentationPolicy policy;
  private final DefragmentationLock lock;
  private boolean isAsking;
  private int unansweredClaims;

  AutoDefragmenter(MemberView local, MemberActions actions, HealthReader health) {
    this.local = local;
    this.actions = actions;
    this.health = health;
    this.clock = local.world().clock();
    MemberConfig config = local.config();
    // Without `--self-heal`, its settings are not checked and have no effect.
    HealingOptions options = config.healing().selfHeal() ? config.healing() : HealingOptions.DEFAULT;
    this.policy = new DefragmentationPolicy(options, config.backend().quotaBytes(), local.electionNanos());
    this.lock = new DefragmentationLock(local.memberId(), local.storage()::isDefragmenting);
  }

  void answerPeers() {
    local.answer(CLAIM, (claim, reply) -> local.loop().execute(() -> reply.complete(answer(claim))));
  }

  /// An unknown member gets no consent, because this member would not ask it in return.
  private DefragmentConsent answer(DefragmentClaim claim) {
    long claimant = claim.getMemberId();
    boolean isGranted =
        local.isReadReplica() || (local.state().membership().member(claimant) != null && lock.consentsTo(claimant));
    return DefragmentConsent.newBuilder().setMemberId(local.memberId()).setIsGranted(isGranted).build();
  }

  /// Whether a compaction or a defragmentation is running.
  boolean isShrinking() {
    return local.storage().isDefragmenting() || local.storage().isCompacting();
  }

  /// Whether a defragmentation is due, or may be due when the database has finished shrinking.
  boolean isPending() {
    return isShrinking() || due().isPresent();
  }

  void check() {
    if (isAsking || due().isEmpty()) {
      return;
    }
    if (local.world().disk().freeBytes(local.config().snapDir())
        < DefragmentationPolicy.neededDiskBytes(local.state().backendSize())) {
      reportFullDisk();
      return;
    }
    isAsking = true;
    lock.claim();
    DefragmentClaim claim = DefragmentClaim.newBuilder().setMemberId(local.memberId()).build();
    Survey.take(
        consenters(),
        local.asking(CLAIM.question(claim), local.config().requestTimeoutNanos()),
        local.loop(),
        survey -> answered(survey.checked(DefragmentConsent::getMemberId)));
  }

  private List<ClusterMember> consenters() {
    ClusterHealth now = health.now();
    return local.isReadReplica()
        ? List.of()
        : now.membership().others(local.memberId()).stream().filter(other -> !now.mayBeReadReplica(other)).toList();
  }

  private Optional<Attempt> due() {
    if (!health.now().allowsMaintenance() || isShrinking()) {
      return Optional.empty();
    }
    boolean hasAlarm = local.state().alarms().stream().anyMatch(alarm -> alarm.type().equals(AlarmType.NOSPACE));
    try (KvView view = local.state().view()) {
      return policy.due(clock.nanos(), local.state().backendSize(), view.compactRevision(), hasAlarm);
    }
  }

  /// The figure is rounded up, so that the text stays the same while clients write.
  private void reportFullDisk() {
    long hundreds = Math.ceilDiv(DefragmentationPolicy.neededDiskBytes(local.state().backendSize()), 100_000_000);
    local.healingLog().reportState(
        HealingStep.SPACE_BLOCKED,
        "a defragmentation is due, but the disk of " + local.config().snapDir() + " has no room for a second database",
        "delete other files or enlarge the disk until " + hundreds * 100 + " MB are free");
  }

  private void answered(Survey<DefragmentConsent> peers) {
    isAsking = false;
    boolean isComplete = peers.missing().isEmpty();
    unansweredClaims = isComplete ? 0 : unansweredClaims + 1;
    if (lock.endClaim(isComplete && peers.given().stream().allMatch(given -> given.value().getIsGranted()))) {
      due().ifPresent(attempt -> actions.defragment(() -> succeeded(attempt), why -> failed(attempt, why)));
    } else if (unansweredClaims > UNREPORTED_CLAIMS_MAX) {
      local.healingLog().reportState(
          HealingStep.SPACE_BLOCKED,
          "a defragmentation is due, but " + peers.missing().getFirst().member().describe() + " does not answer",
          "start or remove that member, or run `etcdctl defrag`");
    }
  }

  private void succeeded(Attempt attempt) {
    BackendSize before = attempt.size();
    BackendSize after = local.state().backendSize();
    policy.succeeded(clock.nanos(), attempt, after);
    String why =
        switch (attempt.reason()) {
          case FREE_PAGES ->
              ByteSize.text(before.bytes() - before.liveBytes()) + " of " + ByteSize.text(before.bytes())
                  + " were free";
          case ALARM, NEAR_QUOTA ->
              ByteSize.text(before.liveBytes()) + " of the quota of "
                  + ByteSize.text(local.config().backend().quotaBytes()) + " were in use after a compaction";
        };
    local.healingLog().report(
        HealingStep.DEFRAGMENTED, why, "the member continues with a database of " + ByteSize.text(after.bytes()));
  }

  private void failed(Attempt attempt, EtcdException why) {
    if (why.error() == EtcdError.STOPPED) {
      return;
    }
    policy.failed(clock.nanos(), attempt);
    local.healingLog().report(
        HealingStep.SPACE_BLOCKED,
        "the defragmentation of " + local.config().dbFile() + " failed: " + why.text(),
        "check the disk; the member keeps the old file, and tries again in "
            + GoDuration.format(policy.pauseNanos(attempt.reason())));
  }
}
