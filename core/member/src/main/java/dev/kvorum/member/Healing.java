package dev.kvorum.member;

import dev.kvorum.member.cluster.Roster;
import dev.kvorum.member.healing.MemberParts;
import dev.kvorum.member.healing.Survey;
import dev.kvorum.member.healing.compare.HashComparison;
import dev.kvorum.member.healing.disk.SlowLeader;
import dev.kvorum.member.healing.join.AutoStart;
import dev.kvorum.member.healing.join.CopyMarker;
import dev.kvorum.member.healing.join.DeletionCheck;
import dev.kvorum.member.healing.join.JoinService;
import dev.kvorum.member.healing.join.Promotion;
import dev.kvorum.member.healing.join.Quarantine;
import dev.kvorum.member.healing.join.StatusService;
import dev.kvorum.member.healing.scrub.Scrubber;
import dev.kvorum.member.healing.space.SpaceRecovery;
import dev.kvorum.member.host.Lifecycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts all that a running member does to find damage and to repair itself and its cluster.
final class Healing {
  private static final Logger LOG = LoggerFactory.getLogger(Healing.class);

  private Healing() {}

  /// On the apply loop.
  ///
  /// @param start null unless the member has started automatically, and can do so again
  static void start(MemberParts parts, Roster roster, Lifecycle lifecycle, @Nullable AutoStart start) {
    Survey survey = new Survey(parts);
    Runnable restart = lifecycle::restartRequired;
    boolean isReplaceable = start != null && start.replacesData();
    parts.damage().whenFound(new Quarantine(parts, survey, isReplaceable ? restart : null)::begin);
    new StatusService(parts, roster::reachable, start != null && start.runsOnCopy()).start();
    new JoinService(parts, survey).start();
    if (parts.config().healing().autoJoin()) {
      survey.start();
    }
    if (start != null) {
      new Promotion(parts, survey, restart).start();
      new CopyMarker(parts.world().disk(), parts.config()).renewRegularly(parts.backendLoop().loop());
    }
    if (isReplaceable) {
      LOG.info("this member runs with --self-heal");
      new DeletionCheck(parts, survey, restart).start();
    }
    new Scrubber(parts).start();
    new HashComparison(parts).start();
    new SpaceRecovery(parts, survey).start();
    new SlowLeader(parts, survey).start();
  }
}
