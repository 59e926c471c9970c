package dev.kvorum.inspect.diagnosis;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.doctor.Certificate;
import dev.kvorum.api.doctor.DelayFacts;
import dev.kvorum.api.doctor.MemberFacts;
import dev.kvorum.api.doctor.MemberFacts.Growth;
import dev.kvorum.api.doctor.NetworkFacts;
import dev.kvorum.api.doctor.RecoveryFacts;
import dev.kvorum.api.doctor.SecurityFacts.FailedReload;
import dev.kvorum.api.inspectpb.PeerCertificate;
import dev.kvorum.api.inspectpb.PeerFacts;
import dev.kvorum.backup.ship.ContinuousBackup;
import dev.kvorum.inspect.activity.ActivityRecorder;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.RecoveryView;
import dev.kvorum.member.config.AutoCompaction;
import dev.kvorum.member.config.RaftOptions;
import dev.kvorum.member.consensus.RaftStatus;
import dev.kvorum.member.host.HealingLog;
import dev.kvorum.member.host.HealingStep;
import dev.kvorum.member.peer.Link;
import dev.kvorum.member.request.Reply;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Tells this member's facts. It waits neither for the disk nor for a loop, so a slow member answers. Thread-safe.
final class LocalFacts {
  private static final long SYNC_WINDOW_SECONDS = 60;
  private static final int DELAYS_MAX = 20;
  private static final long HOUR_NANOS = TimeUnit.HOURS.toNanos(1);

  private final MemberView local;
  private final Sampler sampler;
  private final ActivityRecorder activity;
  private final ServerProgram program;
  private final SecurityFiles files;
  private final @Nullable ContinuousBackup backup;
  private final @Nullable RecoveryView recovery;
  private final long startedAtNanos;

  LocalFacts(
      MemberView local, Sampler sampler, ActivityRecorder activity, ServerProgram program, SecurityFiles files,
      @Nullable ContinuousBackup backup, @Nullable RecoveryView recovery) {
    this.local = local;
    this.sampler = sampler;
    this.activity = activity;
    this.program = program;
    this.files = files;
    this.backup = backup;
    this.recovery = recovery;
    this.startedAtNanos = local.world().clock().nanos();
  }

  void tell(Reply<PeerFacts> reply) {
    files.read(state -> tell(state, reply));
  }

  private void tell(SecurityFiles.State state, Reply<PeerFacts> reply) {
    List<Reading> earlier = sampler.readings();
    Reading now;
    try {
      now = sampler.read();
    } catch (EtcdException stopped) {
      reply.refuse(stopped);
      return;
    }
    PeerFacts.Builder facts =
        PeerFacts.newBuilder()
            .setClusterId(local.clusterId())
            .setMemberId(local.memberId())
            .setVersion(local.config().serverVersion())
            .setRelease(program.release())
            .setAllowsCommands(local.config().healing().allowsCommands())
            .setInitialMembers(local.config().cluster().initial().size())
            .setIsDamaged(local.needsReplacement());
    addRaft(facts, now, earlier);
    addSpace(facts, now);
    addSyncs(facts, now, earlier);
    addBackup(facts, now);
    addEvents(facts, now, earlier);
    addShortages(facts, now, earlier);
    addDelays(facts, now, earlier);
    addNetwork(facts, now, earlier);
    addRecovery(facts);
    local.quotas().status().forEach(status -> facts.addQuotas(QuotaReport.encode(status)));
    facts.setQuotaFileError(local.quotas().fileError());
    facts.setIdentitiesHash(state.facts().identitiesHash());
    for (FailedReload reload : state.facts().failedReloads()) {
      facts.addFailedReloadsBuilder().setSetting(reload.setting()).setError(reload.error());
    }
    for (Certificate certificate : state.certificates()) {
      facts.addCertificates(
          PeerCertificate.newBuilder()
              .setPurpose(certificate.purpose())
              .setFile(certificate.file())
              .setNotBeforeMillis(certificate.notBeforeMillis())
              .setNotAfterMillis(certificate.notAfterMillis()));
    }
    reply.complete(facts.build());
  }

  private void addRaft(PeerFacts.Builder facts, Reading now, List<Reading> earlier) {
    RaftStatus raft = local.raft();
    facts.setTerm(raft.term()).setLeaderId(raft.lead()).setCommitIndex(raft.committed());
    facts.setAppliedIndex(local.appliedIndex());
    earlier.reversed().stream()
        .filter(reading -> seconds(now.nanos() - reading.nanos()) >= MemberFacts.Raft.SETTLE_SECONDS)
        .findFirst()
        .ifPresent(reading -> facts.setSettledIndex(reading.commitIndex()));
  }

  private void addSpace(PeerFacts.Builder facts, Reading now) {
    long quotaBytes = Math.max(0, local.config().backend().quotaBytes());
    Growth growth = sampler.forecast().at(now.size().liveBytes(), quotaBytes);
    facts
        .setFileBytes(now.size().bytes())
        .setInUseBytes(now.size().liveBytes())
        .setQuotaBytes(quotaBytes)
        .setGrowthBytesPerHour(growth.bytesPerHour())
        .setSecondsUntilQuota(compactsBefore(growth.secondsUntilQuota(), now) ? 0 : growth.secondsUntilQuota())
        .setGrowthSeconds(growth.observedSeconds())
        .setRevision(now.revision())
        .setCompactRevision(now.compactRevision())
        .setKeys(now.keys())
        .setUncompactedSeconds(seconds(now.nanos() - now.compactedAtNanos()))
        .setCompactsAtQuota(local.config().compaction().compactsAtQuota())
        .setHasAutoCompaction(!(local.config().compaction().auto() instanceof AutoCompaction.Off));
  }

  /// After a start, the history grows for the retention and one more period before periodic compaction limits it.
  private boolean compactsBefore(long secondsUntilQuota, Reading now) {
    if (local.config().compaction().auto() instanceof AutoCompaction.ByAge(long retention)) {
      long leftNanos = retention + Math.min(retention, HOUR_NANOS) - (now.nanos() - startedAtNanos);
      return leftNanos > 0 && seconds(leftNanos) < secondsUntilQuota;
    }
    return false;
  }

  /// The last minute, or as much more as a quiet member needs for enough syncs.
  private static void addSyncs(PeerFacts.Builder facts, Reading now, List<Reading> earlier) {
    Reading from = now;
    for (Reading reading : earlier.reversed()) {
      from = reading;
      if (seconds(now.nanos() - from.nanos()) >= SYNC_WINDOW_SECONDS
          && now.syncs().count() - from.syncs().count() >= MemberFacts.Syncs.COUNT_MIN) {
        break;
      }
    }
    facts.setSyncs(now.syncs().since(from.syncs()).toMessage());
    facts.setSyncSeconds(Math.max(1, seconds(now.nanos() - from.nanos())));
  }

  private void addEvents(PeerFacts.Builder facts, Reading now, List<Reading> earlier) {
    Reading from = oldestWithin(MemberFacts.Events.LEADER_CHANGE_SECONDS, now, earlier);
    facts.setLeaderChanges(now.leaderChanges() - from.leaderChanges());
    // Each comparison repeats a lasting mismatch. The removal of a member may have ended it.
    long repeatNanos = HealingLog.REPEAT_NANOS + 2 * local.config().healing().compareNanos();
    long ageNanos = local.healingLog().nanosSince(HealingStep.HASH_MISMATCH);
    long sinceRemovalNanos = now.nanos() - now.removedAtNanos();
    facts.setHasMismatch(ageNanos < repeatNanos && (now.removedMembers() == 0 || ageNanos < sinceRemovalNanos));
  }

  private void addShortages(PeerFacts.Builder facts, Reading now, List<Reading> earlier) {
    Reading from = oldestWithin(MemberFacts.Shortages.REFUSAL_SECONDS, now, earlier);
    facts
        .setMemoryRefusals(Math.max(0, now.memoryRefusals() - from.memoryRefusals()))
        .setAreKeysAtLimit(local.storage().areKeysAtLimit())
        .setKeyMemoryPercent(local.storage().keyMemoryPercent())
        .setIsDiskFull(sampler.freeDiskBytes() < MemberFacts.Shortages.FREE_BYTES_MIN);
    if (program.mayAddC2()) {
      facts.setRequestsPerSecondWithoutC2(now.requestsPerSecond(earlier, MemberFacts.Shortages.LOAD_SECONDS));
    }
  }

  private void addDelays(PeerFacts.Builder facts, Reading now, List<Reading> earlier) {
    // The activity reaches a little further back, and some writes still wait after an election.
    Reading from = oldestWithin(DelayFacts.SECONDS + 30, now, earlier);
    facts
        .addAllDelays(activity.delays(DelayFacts.SECONDS, DELAYS_MAX))
        .setHasLackedLeader(facts.getLeaderId() == 0 || now.leaderChanges() > from.leaderChanges())
        .setIsReadReplica(local.isReadReplica())
        .setIsFairAdmissionOff(!local.clients().fairness().isEnabled());
  }

  private void addNetwork(PeerFacts.Builder facts, Reading now, List<Reading> earlier) {
    RaftOptions raft = local.config().raft();
    facts
        .setHeartbeatNanos(raft.tickNanos())
        .setElectionNanos(raft.electionNanos())
        .setLeaderPriority(raft.leaderPriority())
        .setWhyLeader(local.placement().whyLeader());
    long settleNanos = Math.max(TimeUnit.SECONDS.toNanos(NetworkFacts.SETTLE_SECONDS), raft.electionNanos());
    for (Link link : now.links()) {
      boolean isSettled =
          earlier.reversed().stream()
              .takeWhile(then -> then.links().stream().anyMatch(it -> it.to() == link.to() && it.isUp() == link.isUp()))
              .anyMatch(then -> now.nanos() - then.nanos() >= settleNanos);
      facts.addLinksBuilder()
          .setTo(link.to())
          .setIsUp(link.isUp())
          .setIsSettled(isSettled)
          .setRoundTripNanos(link.roundTripNanos());
    }
  }

  private static Reading oldestWithin(long seconds, Reading now, List<Reading> earlier) {
    return earlier.stream().filter(each -> seconds(now.nanos() - each.nanos()) <= seconds).findFirst().orElse(now);
  }

  private void addRecovery(PeerFacts.Builder facts) {
    if (recovery != null) {
      facts.setSettings(recovery.settings());
      for (RecoveryFacts.WaitingPeer peer : recovery.waitingPeers()) {
        facts.addWaitingPeersBuilder().setName(peer.name()).setState(peer.state()).setReason(peer.reason());
      }
    }
  }

  private void addBackup(PeerFacts.Builder facts, Reading now) {
    if (backup == null) {
      facts.setBackupAgeSeconds(seconds(now.nanos() - now.snapshotAtNanos()));
    } else {
      facts
          .setHasContinuousBackup(true)
          .addAllBackupKeyIds(backup.keyIds())
          .setLacksLeadersObjects(backup.status().lacksLeadersObjects())
          .setUnrestoredHistory(backup.status().progress().getUnrestoredHistory())
          .setReplacingHistory(backup.status().progress().getReplacingHistory())
          .setBackupAgeSeconds(seconds(backup.status().progress().getLagNanos()))
          .setBackupIntervalSeconds(seconds(backup.options().intervalNanos()));
    }
  }

  private static long seconds(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(nanos);
  }
}
