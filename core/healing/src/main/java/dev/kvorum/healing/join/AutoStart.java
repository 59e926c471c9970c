package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.env.Invariant;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.Candidate.OldData;
import dev.kvorum.healing.join.StartHooks.StartAgainException;
import dev.kvorum.healing.join.StartRules.Decision;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.DamageRemedy;
import dev.kvorum.member.bootstrap.DamagedDataException;
import dev.kvorum.member.bootstrap.ForceCheck;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.MemberDirectory.State;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.bootstrap.OriginalMark;
import dev.kvorum.member.bootstrap.Ownership;
import dev.kvorum.member.bootstrap.RestoreSource;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The start of a member with `--initial-cluster-state=auto`: on its data if that is sound and current, and otherwise
/// as a [Candidate].
public final class AutoStart {
  private final World world;
  /// With the role that the member is to have.
  private final MemberConfig config;
  private final HealingLog log;
  private final ForceCheck force;
  private final StartHooks hooks;
  private final Roles roles;
  private final boolean hasFounded;
  private final StartupPeers peers;
  private final MemberDirectory directory;
  private final Restoration restoration;
  /// Whether a voter that is to be a read replica tries to give up its vote.
  private boolean mayLeave;

  /// The data is sound, but an operator's command needs the member without it.
  private static final class ObsoleteDataException extends IOException {
    private static final long serialVersionUID = 1L;

    final OldData data;

    ObsoleteDataException(OldData data, String why) {
      super(why);
      this.data = data;
    }
  }

  private AutoStart(
      World world, MemberConfig flags, StartupLinks links, @Nullable RestoreSource backup, StartHooks hooks,
      HealingLog log, ForceCheck force, boolean mayLeave)
      throws IOException {
    this.mayLeave = mayLeave;
    this.world = world;
    this.log = log;
    this.force = force;
    this.hooks = hooks;
    this.hasFounded = hooks.begin(log);
    this.roles = new Roles(flags, hooks::lineage);
    this.config = roles.config(roles.isReplica());
    this.peers = new StartupPeers(links, config, world.clock(), log, hooks, roles);
    this.directory = new MemberDirectory(world.disk(), config);
    this.restoration = new Restoration(world.disk(), config, backup, log);
  }

  /// @param links the other members get answers through them from the beginning of the start
  /// @param backup what the members restore when all of them are empty; null to found an empty cluster then
  public static Startup through(StartupLinks links, @Nullable RestoreSource backup, StartHooks hooks) {
    return ForcedStart.around(
        links,
        force ->
            (world, config, log) -> {
              boolean mayLeave = true;
              while (true) {
                AutoStart start = new AutoStart(world, config, links, backup, hooks, log, force, mayLeave);
                try {
                  return start.run();
                } catch (StartAgainException e) {
                  mayLeave = start.mayLeave;
                }
              }
            });
  }

  private Startup.Result run() throws IOException {
    restoration.discardDraft();
    Startup.Result resumed;
    try {
      resumed = resume();
    } catch (ObsoleteDataException e) {
      return enter(replace(e.data, String.valueOf(e.getMessage())));
    } catch (IOException e) {
      if (!config.healing().selfHeal() || !DamagedDataException.isDamage(e)) {
        throw e;
      }
      return enter(replaceDamaged(String.valueOf(e.getMessage())));
    }
    return resumed != null ? resumed : enter(awaitOrigin(OldData.NONE));
  }

  private Origin awaitOrigin(OldData data) throws IOException {
    return new Candidate(world, config, peers, restoration, roles, data).awaitOrigin();
  }

  /// @return null if the member has no data
  private Startup.@Nullable Result resume() throws IOException {
    Bootstrap boot = Bootstrap.resumeIfAny(world, config, log, force);
    if (boot != null) {
      return finish(boot, !boot.forced() && !hasFounded);
    }
    if (!(directory.read() instanceof State.Empty)) {
      new OwnData(world.disk(), config).discardUnusedLog();
    }
    hooks.opened(null);
    return null;
  }

  /// Follows the [StartRules]. Blocks while it is unsafe to go on.
  ///
  /// @param actual with the role that the member has, which a demoted voter keeps until it has left
  /// @throws DamagedDataException if the directory is outdated
  private Startup.Check check(OwnLog own, MemberConfig actual) throws IOException {
    if (roles.isReplaced(own.clusterId())) {
      throw new ObsoleteDataException(
          OldData.SUPERSEDED,
          "cluster " + MemberIds.toHex(roles.lineage().getClusterId()) + " has replaced cluster "
              + MemberIds.toHex(own.clusterId()));
    } else if (actual.cluster().isReadReplica() && own.isVoter()) {
      throw new StartupException(
          "--read-replica contradicts the data directory " + actual.dataDir() + ", which belongs to a voter. Start"
              + " without the flag. If the other voters have a quorum, you can instead remove this member with"
              + " `etcdctl member remove` and empty the directory");
    }
    own.members().forEach(member -> peers.learn(member.peerUrlsOrNone()));
    boolean isRolledBack = false;
    boolean isOwn = !Ownership.isOfOtherMember(actual, own.memberId(), own.members());
    if (!roles.isDemoted() && !own.removedIds().contains(own.memberId())) {
      directory.leavingId().clear(); // a later command has let it stay
    }
    boolean isLeaving = (roles.isDemoted() && own.isVoter()) || directory.leavingId().first() == own.memberId();
    long completeSinceNanos = world.clock().nanos();
    while (true) {
      boolean isCopy = isRolledBack || !(directory.read() instanceof State.Original);
      MemberStatus.Builder status =
          Statuses.of(actual, MemberStatus.Phase.CHECKING).setClusterId(own.clusterId()).setMemberId(own.memberId());
      own.members().forEach(member -> status.addAllStoredPeerUrls(member.peerUrlsOrNone()));
      peers.announce(isOwn ? status.setIsCopy(isCopy).setLog(own.outline()) : status);
      Answers answers =
          peers.askAll(
              other -> StartRules.isLeaderOf(own.clusterId(), other),
              other -> StartRules.isOutsider(actual, own, other));
      if (isLeaving && answers.statuses().anyMatch(other -> letsLeave(own, other))) {
        mayLeave = false;
        directory.leavingId().write(own.memberId());
        throw new ObsoleteDataException(OldData.DEMOTED, "an operator has made this voter a read replica");
      }
      isRolledBack |= own.isRolledBack(answers);
      if (!StartRules.haveAllToldTheirLogs(actual, own, answers)) {
        completeSinceNanos = world.clock().nanos();
      }
      long completeNanos = world.clock().nanos() - completeSinceNanos;
      StartRules rules =
          new StartRules(actual, own, isCopy || isRolledBack, answers, peers.waitedNanos(), completeNanos);
      switch (rules.decide()) {
        case Decision.Start(Startup.Check check) -> {
          return check;
        }
        case Decision.Wait wait -> peers.waitBecause(wait.obstacle());
        case Decision.Outdated(String why) -> throw new DamagedDataException("the data directory is outdated: " + why);
      }
    }
  }

  private boolean letsLeave(OwnLog own, MemberStatus leader) {
    boolean isHandedOver = DemotionRules.isHandedOver(roles.lineage(), Statuses.members(leader), leader.getMemberId());
    return StartRules.isLeaderOf(own.clusterId(), leader)
        && (leader.getRecord().getIsRemoved() || (mayLeave && isHandedOver));
  }

  private Origin replaceDamaged(String finding) throws IOException {
    DamageRemedy remedy = DamageRemedy.read(world.disk(), config);
    log.report(HealingStep.DAMAGE_FOUND, finding, Withdrawal.next(finding, remedy, true));
    // Once the old ID is removed, only the marker tells this member from one that an operator has removed.
    retry(
        () -> {
          directory.markDamaged(finding);
          return config.memberDir();
        });
    hooks.opened(null);
    return replace(OldData.DAMAGED, finding);
  }

  private Origin replace(OldData data, String finding) throws IOException {
    SetAside setAside = new SetAside(world, config);
    Origin origin = awaitOrigin(data);
    Invariant.check(origin instanceof Origin.Addition, "data is set aside only after a leader has added the member");
    Path kept = retry(data == OldData.DAMAGED ? setAside::move : setAside::movePlanned);
    log.report(
        HealingStep.SET_ASIDE,
        finding,
        "the member copies the data of the leader. Examine " + kept + ", and then delete it");
    return origin;
  }

  @FunctionalInterface
  private interface DiskStep {
    Path run() throws IOException;
  }

  /// A process that exited instead would change the membership at each of its restarts.
  private Path retry(DiskStep step) throws InterruptedIOException {
    while (true) {
      try {
        return step.run();
      } catch (IOException e) {
        peers.waitBecause(Obstacles.diskFailure(e));
      }
    }
  }

  private Startup.Result enter(Origin origin) throws IOException {
    String identity =
        "member " + MemberIds.toHex(origin.memberId()) + " of cluster " + MemberIds.toHex(origin.clusterId());
    boolean isReadReplica = config.cluster().isReadReplica();
    Invariant.check(origin instanceof Origin.Addition || !isReadReplica, "a read replica founds no cluster");
    if (origin instanceof Origin.Addition) {
      log.report(
          HealingStep.JOINED,
          "the cluster exists, and this member has no data",
          "it starts as " + identity + ", and " + (isReadReplica ? "serves" : "votes") + " when it has caught up");
    } else if (!restoration.isInstalled()) {
      log.report(HealingStep.FOUNDED, "all listed members are empty", "this member starts as " + identity);
    }
    return finish(Bootstrap.run(world, config, () -> origin, log, force), false);
  }

  private Startup.Result finish(Bootstrap boot, boolean needsCheck) throws IOException {
    try {
      hooks.opened(boot);
      boolean isVoter = boot.machine().membership().view().isVoter(boot.memberId());
      MemberConfig actual = isVoter && roles.isDemoted() ? roles.config(false) : config;
      Startup.Check unchecked = boot.forced() ? Startup.Check.FORCED : Startup.Check.SETTLED;
      Startup.Check check = needsCheck ? check(OwnLog.of(boot, world.disk(), config), actual) : unchecked;
      directory.candidateId().clear(); // the ID must not outlive the WAL as that of a candidate
      if (check != Startup.Check.ALL_COPIES) { // these stay copies until they have a leader
        new OriginalMark(world.disk(), config).create();
      }
      return new Startup.Result(boot, check, actual);
    } catch (IOException | RuntimeException e) {
      boot.close();
      throw e;
    }
  }
}
