package dev.kvorum.healing.start;

import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.healing.join.Answers;
import dev.kvorum.healing.join.DemotionRules;
import dev.kvorum.healing.join.OwnLog;
import dev.kvorum.healing.join.StartRules;
import dev.kvorum.healing.join.StartRules.Decision;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.join.Statuses;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.DamagedDataException;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.NumberMarker;
import dev.kvorum.member.bootstrap.Ownership;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.bootstrap.StartupException;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;

/// Asks the other members about this member's data, and follows the [StartRules]. The files are open meanwhile.
final class Checking implements Step {
  private final Attempt attempt;
  private final Bootstrap boot;
  private final OwnLog own;
  private final MemberConfig config;
  /// Whether the member is a voter that is to give up its vote.
  private final boolean isLeaving;
  private boolean isRolledBack;
  private long completeSinceNanos;
  private boolean isClosed;

  Checking(Attempt attempt, Bootstrap boot, OwnLog own) throws IOException {
    this.attempt = attempt;
    this.boot = boot;
    this.own = own;
    this.config = attempt.actualConfig(boot);
    if (config.cluster().isReadReplica() && own.isVoter()) {
      throw new StartupException(
          "--read-replica contradicts the data directory " + config.dataDir() + ", which belongs to a voter. Start"
              + " without the flag. If the other voters have a quorum, you can instead remove this member with"
              + " `etcdctl member remove` and empty the directory");
    }
    own.members().forEach(member -> attempt.peers().learn(member.peerUrlsOrNone()));
    NumberMarker leavingId = attempt.directory().leavingId();
    if (!attempt.roles().isDemoted() && !own.removedIds().contains(own.memberId())) {
      leavingId.clear(); // a later command has let it stay
    }
    boolean isDemoted = attempt.roles().isDemoted() && own.isVoter() && config.healing().allowsCommands();
    this.isLeaving = isDemoted || leavingId.first() == own.memberId();
    this.completeSinceNanos = attempt.world().clock().nanos();
  }

  @Override
  public StartState state() {
    return StartState.CHECKING;
  }

  @Override
  public Step run() throws IOException {
    boolean isCopy = isRolledBack || !(attempt.directory().read() instanceof MemberDirectory.State.Original);
    Answers answers = ask(isCopy);
    if (attempt.succession().followPeers()) {
      close();
      return attempt.reopen();
    } else if (isLeaving && answers.statuses().anyMatch(this::letsLeave)) {
      attempt.machine().triesToLeave();
      attempt.directory().leavingId().write(own.memberId());
      return giveUpData(OldData.Kind.DEMOTED, "an operator has made this voter a read replica");
    }
    return switch (rules(isCopy, answers).decide()) {
      case Decision.Start(Startup.Check check) -> attempt.run(boot, check);
      case Decision.Wait wait -> new Pause(attempt, wait.obstacle(), this);
      case Decision.JoinAgain() -> giveUpData(OldData.Kind.UNFINISHED, "this member was removed while it joined");
      case Decision.Outdated(String why) -> {
        close();
        yield attempt.afterFailure(state(), new DamagedDataException("the data directory is outdated: " + why));
      }
    };
  }

  private Answers ask(boolean isCopy) throws IOException {
    MemberStatus.Builder status =
        Statuses.of(config, state()).setClusterId(own.clusterId()).setMemberId(own.memberId());
    own.members().forEach(member -> status.addAllStoredPeerUrls(member.peerUrlsOrNone()));
    boolean isOwn = !Ownership.isOfOtherMember(config, own.memberId(), own.members());
    attempt.peers().announce(isOwn ? status.setIsCopy(isCopy).setLog(own.outline()) : status);
    return attempt.peers().askAll(
        other -> StartRules.isLeaderOf(own.clusterId(), other), other -> StartRules.isOutsider(config, own, other));
  }

  private StartRules rules(boolean isCopy, Answers answers) {
    long nowNanos = attempt.world().clock().nanos();
    isRolledBack |= own.isRolledBack(answers);
    if (!StartRules.haveAllToldTheirLogs(config, own, answers)) {
      completeSinceNanos = nowNanos;
    }
    long waitedNanos = attempt.peers().waitedNanos();
    return new StartRules(config, own, isCopy || isRolledBack, answers, waitedNanos, nowNanos - completeSinceNanos);
  }

  private boolean letsLeave(MemberStatus leader) {
    boolean isHandedOver =
        DemotionRules.isHandedOver(attempt.roles().lineage(), Statuses.members(leader), leader.getMemberId());
    return StartRules.isLeaderOf(own.clusterId(), leader)
        && (leader.getRecord().getIsRemoved() || (isHandedOver && !attempt.machine().hasTriedToLeave()));
  }

  private Step giveUpData(OldData.Kind kind, String why) throws IOException {
    close();
    return new WaitingForPeers(attempt, new OldData(kind, why));
  }

  @Override
  public void close() throws IOException {
    if (!isClosed) {
      isClosed = true;
      boot.close();
    }
  }
}
