package dev.kvorum.healing.space;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.healingpb.SpaceStatus;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.GoDuration;
import dev.kvorum.healing.space.CompactionRules.Decision;
import dev.kvorum.healing.space.CompactionRules.Facts;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.storage.RevisionSamples;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;

/// `--compact-at-quota`: the leader compacts old history during `NOSPACE` when [CompactionRules] says so, with the log
/// entry of `etcdctl compact`. Followers sample the revision too, so a new leader knows its age.
///
/// Owned by the apply loop.
final class QuotaCompactor {
  private static final int SAMPLES = 30;

  private final MemberView local;
  private final MemberActions actions;
  private final AlarmClearer clearer;
  private final long ageNanos;
  private final RevisionSamples samples;

  /// The obstacles that were logged since the alarm was raised, or since the last compaction.
  private final Set<Decision> reported = EnumSet.noneOf(Decision.class);

  /// A decision walks the key index, so there is at most one for each sample.
  private boolean hasNewSample;

  private boolean isMeasuring;

  QuotaCompactor(MemberView local, MemberActions actions, AlarmClearer clearer) {
    this.local = local;
    this.actions = actions;
    this.clearer = clearer;
    this.ageNanos = local.config().compaction().atQuotaNanos();
    this.samples = new RevisionSamples(ageNanos, ageNanos / SAMPLES);
  }

  /// Samples the revision from now on.
  void start() {
    samples.add(local.position().revision());
    hasNewSample = true;
    local.loop().schedule(ageNanos / SAMPLES, this::start);
  }

  void alarmEnded() {
    reported.clear();
  }

  /// @param members all that answer; none is compacting or defragmenting
  /// @param isBlocked whether the members have had time to defragment, and still lack room
  void check(Collection<SpaceStatus> members, boolean isBlocked) {
    if (hasNewSample && !isMeasuring && mayCompact()) {
      members.stream()
          .filter(member -> member.getQuotaBytes() > 0)
          .max(Comparator.comparingLong(each -> AlarmPolicy.missingBytes(each.getLiveBytes(), each.getQuotaBytes())))
          .ifPresent(fullest -> measure(fullest, isBlocked));
    }
  }

  private boolean mayCompact() {
    return clearer.isResponsible()
        && local.state().alarms().stream().noneMatch(alarm -> alarm.type().equals(AlarmType.CORRUPT));
  }

  private void measure(SpaceStatus fullest, boolean isBlocked) {
    long revision = samples.oldRevision();
    long compacted = local.position().compactRevision();
    Runnable measurement =
        () -> {
          try (KvView view = local.state().view()) {
            long oldBytes = revision > compacted ? view.obsoleteBytes(revision) : 0;
            long allBytes = view.obsoleteBytes(view.currentRevision());
            Facts facts = new Facts(fullest.getLiveBytes(), fullest.getQuotaBytes(), oldBytes, allBytes);
            local.loop().execute(() -> measured(facts, revision, compacted, isBlocked));
          } catch (EtcdException stopped) {
            local.loop().execute(() -> isMeasuring = false);
          }
        };
    isMeasuring = true;
    hasNewSample = false;
    try {
      local.world().loops().workers().execute(measurement);
    } catch (RejectedExecutionException full) {
      isMeasuring = false;
    }
  }

  private void measured(Facts facts, long revision, long compacted, boolean isBlocked) {
    isMeasuring = false;
    if (!mayCompact() || local.position().compactRevision() != compacted) {
      return;
    }
    Decision decision = CompactionRules.decide(facts);
    switch (decision) {
      case COMPACT -> actions.propose(new Request.Compact(revision, false), () -> applied(revision), refusal -> {});
      case NOT_NEEDED -> {}
      case TOO_YOUNG ->
          reportOnce(
              decision, "too little of the history is known to be older than " + GoDuration.format(ageNanos),
              "the leader compacts when enough of it is; `etcdctl doctor` has the commands to compact now");
      case TOO_LITTLE_HISTORY -> {
        if (isBlocked) {
          reportOnce(
              decision,
              ByteSize.text(facts.liveBytes()) + " of the quota of " + ByteSize.text(facts.quotaBytes())
                  + " are in use, and a compaction would free only " + ByteSize.text(facts.historyBytes()),
              "delete keys, or raise --quota-backend-bytes; the alarm is then cleared automatically");
        }
      }
    }
  }

  private void reportOnce(Decision obstacle, String why, String next) {
    if (reported.add(obstacle)) {
      local.healingLog().report(HealingStep.SPACE_BLOCKED, "NOSPACE stays raised, because " + why, next);
    }
  }

  /// The entry has no effect if a client has compacted further, or if `CORRUPT` was raised before it.
  private void applied(long revision) {
    if (local.position().compactRevision() == revision) {
      reported.clear();
      clearer.resetDelay();
      local.healingLog().report(
          HealingStep.COMPACTED,
          "NOSPACE is raised, and the history before revision " + revision + " is older than "
              + GoDuration.format(ageNanos),
          "the alarm is cleared when all members have room");
    }
  }
}
