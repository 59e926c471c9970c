package dev.kvorum.member.healing.space;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.healingpb.DefragmentClaim;
import dev.kvorum.api.healingpb.DefragmentConsent;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Clock;
import dev.kvorum.env.GoDuration;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.member.healing.space.DefragmentationPolicy.Attempt;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.maintenance.DefragmentationJob;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.backend.BackendSize;
import dev.kvorum.state.keys.KvView;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Defragments this member's database when [DefragmentationPolicy] says so, the disk has room, and the member has the
/// [DefragmentationLock]. Owned by the apply loop.
final class AutoDefragmenter {
  private static final PeerMethod<DefragmentClaim, DefragmentConsent> CLAIM =
      new PeerMethod<>("defragment-claim", DefragmentClaim.parser(), DefragmentConsent.parser());

  /// A member that only restarts is not reported as an obstacle.
  private static final int UNREPORTED_CLAIMS_MAX = 60;

  private final MemberParts parts;
  private final BooleanSupplier mayAct;
  private final Clock clock;
  private final DefragmentationJob job;
  private final DefragmentationPolicy policy;
  private final DefragmentationLock lock;
  private boolean isAsking;
  private int unansweredClaims;

  AutoDefragmenter(MemberParts parts, BooleanSupplier mayAct) {
    this.parts = parts;
    this.mayAct = mayAct;
    this.clock = parts.world().clock();
    this.job = parts.upkeep().defragmentation();
    MemberConfig config = parts.config();
    this.policy = new DefragmentationPolicy(config.healing(), config.backend().quotaBytes(), parts.electionNanos());
    this.lock = new DefragmentationLock(parts.memberId(), job::isRunning);
  }

  void answerPeers() {
    parts.methods().answer(CLAIM, (claim, reply) -> parts.loop().execute(() -> reply.complete(answer(claim))));
  }

  /// An unknown member gets no consent, because this member would not ask it in return.
  private DefragmentConsent answer(DefragmentClaim claim) {
    long claimant = claim.getMemberId();
    boolean isGranted = parts.state().membership().member(claimant) != null && lock.consentsTo(claimant);
    return DefragmentConsent.newBuilder().setMemberId(parts.memberId()).setIsGranted(isGranted).build();
  }

  /// Whether a compaction or a defragmentation is running.
  boolean isShrinking() {
    return job.isRunning() || parts.machine().keys().compaction() != null;
  }

  void check() {
    if (isAsking || due().isEmpty()) {
      return;
    }
    if (parts.world().disk().freeBytes(parts.config().snapDir())
        < DefragmentationPolicy.neededDiskBytes(parts.state().backendSize())) {
      reportFullDisk();
      return;
    }
    isAsking = true;
    lock.claim();
    DefragmentClaim claim = DefragmentClaim.newBuilder().setMemberId(parts.memberId()).build();
    PeerAnswers.collect(parts, CLAIM, claim, DefragmentConsent::getMemberId, this::answered);
  }

  private Optional<Attempt> due() {
    if (!mayAct.getAsBoolean() || isShrinking()) {
      return Optional.empty();
    }
    boolean hasAlarm = parts.machine().alarms().isRaised(AlarmType.NOSPACE);
    try (KvView view = parts.state().view()) {
      return policy.due(clock.nanos(), parts.state().backendSize(), view.compactRevision(), hasAlarm);
    }
  }

  /// The figure is rounded up, so that the text stays the same while clients write.
  private void reportFullDisk() {
    long hundreds = Math.ceilDiv(DefragmentationPolicy.neededDiskBytes(parts.state().backendSize()), 100_000_000);
    parts.log().reportState(
        HealingStep.SPACE_BLOCKED,
        "a defragmentation is due, but the disk of " + parts.config().snapDir() + " has no room for a second database",
        "delete other files or enlarge the disk until " + hundreds * 100 + " MB are free");
  }

  private void answered(PeerAnswers<DefragmentConsent> peers) {
    isAsking = false;
    boolean isComplete = peers.missing().isEmpty();
    unansweredClaims = isComplete ? 0 : unansweredClaims + 1;
    if (lock.endClaim(isComplete && peers.answers().values().stream().allMatch(DefragmentConsent::getIsGranted))) {
      due().ifPresent(attempt -> job.run(() -> succeeded(attempt), why -> failed(attempt, why)));
    } else if (unansweredClaims > UNREPORTED_CLAIMS_MAX) {
      parts.log().reportState(
          HealingStep.SPACE_BLOCKED,
          "a defragmentation is due, but " + Survey.describe(peers.missing().getFirst()) + " does not answer",
          "start or remove that member, or run `etcdctl defrag`");
    }
  }

  private void succeeded(Attempt attempt) {
    BackendSize before = attempt.size();
    BackendSize after = parts.state().backendSize();
    policy.succeeded(clock.nanos(), attempt, after);
    String why =
        switch (attempt.reason()) {
          case FREE_PAGES ->
              ByteSize.text(before.bytes() - before.liveBytes()) + " of " + ByteSize.text(before.bytes())
                  + " were free";
          case ALARM, NEAR_QUOTA ->
              ByteSize.text(before.liveBytes()) + " of the quota of "
                  + ByteSize.text(parts.config().backend().quotaBytes()) + " were in use after a compaction";
        };
    parts.log().report(
        HealingStep.DEFRAGMENTED, why, "the member continues with a database of " + ByteSize.text(after.bytes()));
  }

  private void failed(Attempt attempt, EtcdException why) {
    if (why.error() == EtcdError.STOPPED) {
      return;
    }
    policy.failed(clock.nanos(), attempt);
    parts.log().report(
        HealingStep.SPACE_BLOCKED,
        "the defragmentation of " + parts.config().dbFile() + " failed: " + why.text(),
        "check the disk; the member keeps the old file, and tries again in "
            + GoDuration.format(policy.pauseNanos(attempt.reason())));
  }
}
