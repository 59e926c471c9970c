package dev.kvorum.healing;

import dev.kvorum.healing.compare.HashComparison;
import dev.kvorum.healing.disk.SlowLeader;
import dev.kvorum.healing.health.HealthMonitor;
import dev.kvorum.healing.join.DeletionCheck;
import dev.kvorum.healing.join.JoinService;
import dev.kvorum.healing.join.Promotion;
import dev.kvorum.healing.join.StatusService;
import dev.kvorum.healing.join.Withdrawal;
import dev.kvorum.healing.space.SpaceRecovery;
import dev.kvorum.member.Extension;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.Startup;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts all that a running member does to find damage and to repair itself and its cluster.
public final class Healing implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(Healing.class);
  private static final long RENEW_MARK_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final MemberView local;
  private final MemberActions actions;

  public Healing(MemberView local, MemberActions actions) {
    this.local = local;
    this.actions = actions;
  }

  @Override
  public void start() {
    HealthMonitor health = new HealthMonitor(local);
    Withdrawal withdrawal = new Withdrawal(local, actions, health);
    actions.damage().whenFound(withdrawal::quarantine);
    new StatusService(local).start();
    new JoinService(local, actions, health).start();
    if (local.config().healing().autoJoin()) {
      health.start();
    }
    if (local.startCheck() != Startup.Check.NONE) {
      new Promotion(local, actions, health).start();
      local.storage().diskLoop().schedule(RENEW_MARK_NANOS, this::renewMark);
    }
    if (local.startCheck().replacesData(local.config())) {
      LOG.info("this member runs with --self-heal");
      new DeletionCheck(local, actions, withdrawal).start();
    }
    new Scrubber(local, actions).start();
    new HashComparison(local, actions).start();
    new SpaceRecovery(local, actions, health).start();
    new SlowLeader(local, actions, health).start();
  }

  private void renewMark() {
    try {
      new MemberDirectory(local.world().disk(), local.config()).renewOriginalMark();
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("failed to renew the mark of the data directory");
    }
    local.storage().diskLoop().schedule(RENEW_MARK_NANOS, this::renewMark);
  }
}
