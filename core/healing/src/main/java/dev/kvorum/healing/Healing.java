package dev.kvorum.healing;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.healing.compare.HashComparison;
import dev.kvorum.healing.health.HealthReader;
import dev.kvorum.healing.join.DeletionCheck;
import dev.kvorum.healing.join.JoinService;
import dev.kvorum.healing.join.Promotion;
import dev.kvorum.healing.join.Quarantine;
import dev.kvorum.healing.join.StaleList;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.join.StartStatus;
import dev.kvorum.healing.join.StatusService;
import dev.kvorum.healing.log.LeaderCheck;
import dev.kvorum.healing.log.LogOffers;
import dev.kvorum.healing.log.OwnOutline;
import dev.kvorum.healing.space.SpaceRecovery;
import dev.kvorum.member.Extension;
import dev.kvorum.member.MemberActions;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.bootstrap.OriginalMark;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.cluster.ReadReplicas;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.Message;
import dev.kvorum.state.keys.Changes;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts all that a running member does to find damage and to repair itself and its cluster.
public final class Healing implements Extension, ReadReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(Healing.class);
  private static final long RENEW_MARK_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final MemberView local;
  private final MemberActions actions;
  private final StartStatus status;
  private final HealthReader health;
  private final OwnOutline outline;
  private final LeaderCheck leaderCheck;
  private final HashComparison comparison;

  /// Owned by the disk loop.
  private final StaleList staleList;

  /// Whether the member was started with `--initial-cluster-state=auto` or `--self-heal`.
  private final boolean isAutomatic;

  public Healing(MemberView local, MemberActions actions) {
    this(local, actions, StartStatus.running(local.config()));
  }

  public Healing(MemberView local, MemberActions actions, StartStatus status) {
    this.status = status;
    this.local = local;
    this.actions = actions;
    this.isAutomatic = local.startCheck() != Startup.Check.NONE;
    this.health = new HealthReader(local, status.roles()::isToBeReplica);
    this.outline = new OwnOutline(local);
    this.leaderCheck = new LeaderCheck(local, actions, outline);
    this.staleList = new StaleList(local.world().disk(), local.config());
    this.comparison = new HashComparison(local, actions);
  }

  @Override
  public void start() {
    Quarantine quarantine = new Quarantine(local, actions);
    actions.damage().whenFound(quarantine::begin);
    new StatusService(local, outline, status).start();
    new JoinService(local, actions, health, status.roles()).start();
    if (local.config().healing().autoJoin() || local.config().compaction().compactsAtQuota()) {
      health.reportEtcdMembers();
    }
    if (isAutomatic) {
      leaderCheck.start(health);
      new LogOffers(local, outline, leaderCheck).start();
      new Promotion(local, actions, health, status.roles()).start();
    }
    if (isAutomatic && local.startCheck() != Startup.Check.ALL_COPIES) {
      local.storage().diskLoop().schedule(RENEW_MARK_NANOS, this::renewMark);
    }
    if (local.startCheck().replacesData(local.config())) {
      LOG.info("this member runs with --self-heal");
      new DeletionCheck(local, actions, quarantine).start();
    }
    new Scrubber(local, actions).start();
    comparison.start();
    new SpaceRecovery(local, actions, health).start();
  }

  /// Null for a member that starts as etcd does. Any thread.
  public @Nullable StartState startState() {
    return isAutomatic ? status.state() : null;
  }

  @Override
  public boolean admits(Message message) {
    return !isAutomatic || leaderCheck.admits(message);
  }

  @Override
  public void checkPromotion(long id, Consumer<@Nullable EtcdException> then) {
    health.askForKind(
        id,
        kind ->
            then.accept(
                switch (kind) {
                  case READ_REPLICA -> NOT_PROMOTED;
                  case UNKNOWN -> isAutomatic ? EtcdException.of(EtcdError.LEARNER_NOT_READY) : null;
                  case JOINING, PLAIN -> null;
                }));
  }

  @Override
  public boolean checksRemoval() {
    return isAutomatic && leaderCheck.checksRemoval();
  }

  @Override
  public SnapStore.DatabaseCheck receiving(long index) throws IOException {
    return comparison.receiving(index);
  }

  @Override
  public void applied(Entry entry, Changes changes, long revision) {
    comparison.applied();
    if (isAutomatic) {
      outline.applied(entry);
    }
    if (entry.type() == EntryType.CONF_CHANGE) {
      recordStaleList();
    }
  }

  @Override
  public void ready() {
    if (isAutomatic) {
      outline.complete();
    }
    recordStaleList();
    if (local.startCheck() == Startup.Check.ALL_COPIES) {
      local.storage().diskLoop().execute(this::renewMark);
    }
  }

  @Override
  public void stateReplaced() {
    comparison.stateReplaced();
    if (isAutomatic) {
      outline.complete();
    }
    recordStaleList();
  }

  /// The membership is published when the apply loop has finished its task.
  private void recordStaleList() {
    if (isAutomatic) {
      local.loop().execute(() -> local.storage().diskLoop().execute(this::writeStaleList));
    }
  }

  private void writeStaleList() {
    try {
      if (local.isReady()) {
        staleList.record(local.state().membership().members());
      }
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("failed to record which listed members are gone");
    }
  }

  private void renewMark() {
    try {
      new OriginalMark(local.world().disk(), local.config()).renew();
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("failed to renew the mark of the data directory");
    }
    local.storage().diskLoop().schedule(RENEW_MARK_NANOS, this::renewMark);
  }
}
