package dev.kvorum.healing.start;

import dev.kvorum.env.World;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.healing.join.StartState;
import dev.kvorum.healing.succession.Succession;
import dev.kvorum.member.bootstrap.Bootstrap;
import dev.kvorum.member.bootstrap.DamagedDataException;
import dev.kvorum.member.bootstrap.ForceCheck;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.Origin;
import dev.kvorum.member.bootstrap.OriginalMark;
import dev.kvorum.member.bootstrap.Startup;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;

/// What the steps share from one [Opening] to the next. A new lineage or pledge ends an attempt, because it can change
/// the member's role.
///
/// @param config with the role that the member is to have
record Attempt(
    StartMachine machine, World world, MemberConfig config, Roles roles, HealingLog log, ForceCheck force,
    Succession succession, StartupPeers peers, Restoration restoration) {

  MemberDirectory directory() {
    return new MemberDirectory(world.disk(), config);
  }

  Step reopen() {
    return new Opening(machine, false);
  }

  /// The member's role now. A demoted voter keeps its vote until it has left.
  MemberConfig actualConfig(Bootstrap boot) {
    boolean isVoter = boot.machine().membership().view().isVoter(boot.memberId());
    return isVoter && roles.isDemoted() ? roles.config(false) : config;
  }

  /// Begins a log, or opens that of an automatic restore, and runs on it.
  Step runAs(Origin origin) throws IOException {
    Bootstrap boot = Bootstrap.run(world, config, () -> origin, log, force);
    try {
      succession.opened(boot);
      return runUnchecked(boot);
    } catch (IOException | RuntimeException e) {
      boot.close();
      throw e;
    }
  }

  /// For data that no other member can contradict.
  Step runUnchecked(Bootstrap boot) throws IOException {
    return run(boot, boot.forced() ? Startup.Check.FORCED : Startup.Check.SETTLED);
  }

  Step run(Bootstrap boot, Startup.Check check) throws IOException {
    directory().offeredId().clear(); // the offer must not outlive the WAL
    if (check != Startup.Check.ALL_COPIES) { // these stay copies until they have a leader
      new OriginalMark(world.disk(), config).create();
    }
    return new Running(new Startup.Result(boot, check, actualConfig(boot)));
  }

  /// The next step after a failure with the member's data. The files must be closed.
  ///
  /// @throws IOException `failure`, unless it shows damage and the member may replace its data
  Step afterFailure(StartState state, IOException failure) throws IOException {
    if (!config.healing().selfHeal() || !DamagedDataException.isDamage(failure)) {
      throw failure;
    }
    return DamageRecord.report(this, state, String.valueOf(failure.getMessage()));
  }

  /// The next step of a member without usable data.
  Step withoutData(OldData data) throws IOException {
    succession.opened(null);
    return succession.isPledged()
        ? new Pledged(this, succession.holdPledge(null))
        : new WaitingForPeers(this, data);
  }

  static String identity(Origin origin) {
    return "member " + MemberIds.toHex(origin.memberId()) + " of cluster " + MemberIds.toHex(origin.clusterId());
  }
}
