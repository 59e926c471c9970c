package dev.kvorum.inspect.diagnosis;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.doctor.Certificate;
import dev.kvorum.api.doctor.ClusterFacts;
import dev.kvorum.api.doctor.DelayFacts;
import dev.kvorum.api.doctor.Doctor;
import dev.kvorum.api.doctor.ExaminedMember;
import dev.kvorum.api.doctor.MemberFacts;
import dev.kvorum.api.doctor.MemberLink;
import dev.kvorum.api.doctor.NetworkFacts;
import dev.kvorum.api.doctor.RecoveryFacts;
import dev.kvorum.api.doctor.SecurityFacts;
import dev.kvorum.api.doctor.SecurityFacts.FailedReload;
import dev.kvorum.api.doctor.Step;
import dev.kvorum.api.inspectpb.ClientDelay;
import dev.kvorum.api.inspectpb.CommandStep;
import dev.kvorum.api.inspectpb.DelayCounts;
import dev.kvorum.api.inspectpb.Finding;
import dev.kvorum.api.inspectpb.LinkReport;
import dev.kvorum.api.inspectpb.MemberReport;
import dev.kvorum.api.inspectpb.PeerCertificate;
import dev.kvorum.api.inspectpb.PeerFacts;
import dev.kvorum.api.inspectpb.PeerLink;
import dev.kvorum.api.inspectpb.ReportResponse;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.peer.PeerSettings;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.membership.ClusterMember;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Builds the answer of `Report` from the members' facts.
///
/// @param isRoot other users learn only of the certificate that a TLS handshake shows, and of no file or client
record ClusterReport(MemberView local, FactsSurvey.Result survey, boolean isRoot, QuotaReport quotas) {
  ReportResponse.Builder build(long historyBytes) {
    Map<Long, PeerFacts> answers = survey.answers();
    List<ExaminedMember> members =
        local.state().membership().members().stream()
            .filter(member -> survey.asked().stream().anyMatch(asked -> asked.id() == member.id()))
            .sorted(Comparator.comparing(ClusterMember::name))
            .map(this::examined)
            .toList();
    if (members.stream().allMatch(member -> member.answer() == null)) {
      throw EtcdException.of(GrpcCode.UNAVAILABLE, "etcdserver: the member is starting or stopping");
    }
    ClusterFacts cluster =
        new ClusterFacts(
            members, raisers(AlarmType.NOSPACE), !raisers(AlarmType.CORRUPT).isEmpty(), historyBytes,
            local.world().clock().wallMillis());
    ReportResponse.Builder report =
        ReportResponse.newBuilder().setLeaderId(cluster.leaderId()).setFailuresTolerated(cluster.failuresTolerated());
    for (ExaminedMember member : members) {
      report.addMembers(describe(cluster, member));
    }
    addPlacement(report, members);
    List<ExaminedMember> unexamined = members.stream().filter(ExaminedMember::isUnexamined).toList();
    if (!unexamined.isEmpty()) {
      report.addUnchecked(Doctor.uncheckedSentence(unexamined));
    }
    if (!isRoot && answers.values().stream().anyMatch(facts -> facts.getCertificatesCount() > 0)) {
      report.addUnchecked("Peer and CA certificates are checked only for users with the root role.");
    }
    List<ExaminedMember> unfair = members.stream().filter(each -> toldBy(each).getIsFairAdmissionOff()).toList();
    if (!unfair.isEmpty()) {
      report.addUnchecked(
          "Which client delays the others. Fair admission is off on " + ExaminedMember.labels(unfair)
              + " (--fair-admission=false), so all clients wait alike there.");
    }
    for (var finding : Doctor.examine(cluster)) {
      report.addFindings(
          Finding.newBuilder()
              .setSeverity(finding.isCritical() ? Finding.Severity.CRITICAL : Finding.Severity.WARNING)
              .setCode(finding.code())
              .setMemberId(finding.memberId())
              .setMessage(finding.message())
              .setAdvice((isRoot ? finding : finding.withRootNotice()).advice())
              .setCommand(finding.command(Step::line))
              .addAllSteps(finding.steps().stream().map(ClusterReport::encode).toList()));
    }
    PeerFacts own = answers.getOrDefault(local.memberId(), PeerFacts.getDefaultInstance());
    return report.addAllQuotas(quotas.rows(own, answers.values())).setHistoryBytes(historyBytes);
  }

  private void addPlacement(ReportResponse.Builder report, List<ExaminedMember> members) {
    for (MemberLink link : MemberLink.among(members)) {
      report.addLinksBuilder()
          .setMemberId(link.one().id())
          .setOtherId(link.other().id())
          .setState(LinkReport.State.valueOf(link.state().name()))
          .setRoundTripNanos(link.roundTripNanos());
    }
    members.stream()
        .filter(member -> member.id() == report.getLeaderId())
        .forEach(leader -> report.setWhyLeader(toldBy(leader).getWhyLeader()));
    List<ExaminedMember> older =
        members.stream().filter(each -> each.answer() != null && toldBy(each).getElectionNanos() == 0).toList();
    if (!older.isEmpty()) {
      report.addUnchecked(
          "Members with an older Kvorum (" + ExaminedMember.labels(older) + ") tell no links and no timeouts.");
    }
  }

  /// Empty if the member has told no facts.
  private PeerFacts toldBy(ExaminedMember member) {
    return member.answer() == null
        ? PeerFacts.getDefaultInstance()
        : Objects.requireNonNull(survey.answers().get(member.id()));
  }

  private Set<Long> raisers(AlarmType type) {
    return Set.copyOf(
        local.state().alarms().stream().filter(each -> each.type().equals(type)).map(AlarmMember::memberId).toList());
  }

  private static CommandStep encode(Step step) {
    return CommandStep.newBuilder()
        .setMemberId(step.memberId())
        .setEndpoint(step.endpoint())
        .setWords(step.words())
        .build();
  }

  private ExaminedMember examined(ClusterMember member) {
    PeerFacts told = survey.answers().get(member.id());
    MemberFacts facts =
        told != null && told.getMemberId() == member.id() && told.getClusterId() == local.clusterId()
            ? decode(member.name(), told)
            : null;
    return new ExaminedMember(
        member.id(), member.name(), member.clientUrls(), member.isLearner(),
        facts != null && told != null && told.getIsReadReplica(),
        facts != null || survey.withoutFacts().contains(member.id()), facts);
  }

  private MemberFacts decode(String name, PeerFacts told) {
    Latencies syncs = Latencies.of(told.getSyncs());
    return new MemberFacts(
        new MemberFacts.Raft(
            told.getTerm(), told.getLeaderId(), told.getCommitIndex(), told.getAppliedIndex(), told.getSettledIndex()),
        new MemberFacts.Space(
            told.getFileBytes(), told.getInUseBytes(), told.getQuotaBytes(), false,
            new MemberFacts.Growth(told.getGrowthBytesPerHour(), told.getSecondsUntilQuota(), told.getGrowthSeconds())),
        new MemberFacts.History(
            told.getRevision(), told.getCompactRevision(), told.getKeys(), told.getUncompactedSeconds(),
            told.getHasAutoCompaction(), told.getCompactsAtQuota()),
        new MemberFacts.Syncs(
            syncs.count(), syncs.countAbove(MemberFacts.Syncs.SLOW_MILLIS),
            syncs.countAbove(MemberFacts.Syncs.STALLED_MILLIS), syncs.meanNanos(), told.getSyncSeconds()),
        new MemberFacts.Backup(
            told.getHasContinuousBackup(), told.getBackupAgeSeconds(), told.getBackupIntervalSeconds(),
            told.getUnrestoredHistory(), told.getBackupKeyIdsList(), told.getLacksLeadersObjects()),
        told.getCertificatesList().stream()
            .filter(certificate -> isRoot || certificate.getPurpose().equals(Certificate.SERVER))
            .map(this::decode)
            .toList(),
        told.getIsDamaged(),
        new MemberFacts.Events(told.getLeaderChanges(), told.getHasMismatch()),
        new MemberFacts.Shortages(
            told.getMemoryRefusals(), told.getAreKeysAtLimit(), told.getKeyMemoryPercent(), told.getIsDiskFull(),
            told.getRequestsPerSecondWithoutC2()),
        quotas.factsOf(told),
        new DelayFacts(told.getDelaysList().stream().map(this::decode).toList(), told.getHasLackedLeader()),
        new NetworkFacts(
            told.getLinksList().stream().map(this::decode).toList(), told.getHeartbeatNanos(),
            told.getElectionNanos()),
        told.getAllowsCommands(), told.getInitialMembers(), recoveryFacts(name, told), securityFacts(told));
  }

  private SecurityFacts securityFacts(PeerFacts told) {
    return new SecurityFacts(
        told.getFailedReloadsList().stream()
            .map(reload -> new FailedReload(reload.getSetting(), isRoot ? reload.getError() : ""))
            .toList(),
        told.getIdentitiesHash());
  }

  private static RecoveryFacts recoveryFacts(String name, PeerFacts told) {
    return new RecoveryFacts(
        told.hasSettings() ? PeerSettings.decode(name, told.getIsReadReplica(), told.getSettings()) : null,
        told.getWaitingPeersList().stream()
            .map(peer -> new RecoveryFacts.WaitingPeer(peer.getName(), peer.getState(), peer.getReason()))
            .toList(),
        told.getReplacingHistory());
  }

  private NetworkFacts.Link decode(PeerLink told) {
    return new NetworkFacts.Link(told.getTo(), told.getIsUp(), told.getIsSettled(), told.getRoundTripNanos());
  }

  private DelayFacts.Delay decode(ClientDelay told) {
    return new DelayFacts.Delay(
        isRoot ? told.getClient() : "", told.getResource(), told.getTotal().getRefused(), waits(told.getTotal()),
        isRoot ? told.getConnection() : "", waits(told.getOfConnection()));
  }

  private static DelayFacts.Waits waits(DelayCounts counts) {
    return new DelayFacts.Waits(counts.getDelayed(), counts.getNanos());
  }

  private Certificate decode(PeerCertificate told) {
    return new Certificate(
        told.getPurpose(), isRoot ? told.getFile() : "", told.getNotBeforeMillis(), told.getNotAfterMillis());
  }

  private MemberReport.Builder describe(ClusterFacts cluster, ExaminedMember member) {
    MemberReport.Role voter = member.id() == cluster.leaderId() ? MemberReport.Role.LEADER : MemberReport.Role.FOLLOWER;
    MemberReport.Builder report =
        MemberReport.newBuilder()
            .setId(member.id())
            .setName(member.name())
            .addAllClientUrls(member.clientUrls())
            .setRole(member.isLearner() ? MemberReport.Role.LEARNER : voter)
            .setIsReachable(member.isReachable());
    MemberFacts facts = member.answer();
    if (facts == null) {
      return report;
    }
    PeerFacts told = toldBy(member);
    return report
        .setHasDetails(true)
        .setIsReadReplica(member.isReadReplica())
        .setIsDamaged(facts.isDamaged())
        .setVersion(told.getVersion())
        .setRelease(told.getRelease())
        .setLagEntries(cluster.lagEntries(facts))
        .setRevision(told.getRevision())
        .setDbBytes(told.getFileBytes())
        .setDbBytesInUse(told.getInUseBytes())
        .setQuotaBytes(told.getQuotaBytes())
        .setGrowthBytesPerHour(told.getGrowthBytesPerHour())
        .setSecondsUntilQuota(told.getSecondsUntilQuota())
        .setLeaderPriority(told.getLeaderPriority())
        .setSyncNanos(facts.syncs().meanNanos());
  }
}
