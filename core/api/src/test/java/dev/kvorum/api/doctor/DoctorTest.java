package dev.kvorum.api.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.doctor.DelayFacts.Delay;
import dev.kvorum.api.doctor.DelayFacts.Waits;
import dev.kvorum.api.doctor.MemberFacts.Backup;
import dev.kvorum.api.doctor.MemberFacts.Events;
import dev.kvorum.api.doctor.MemberFacts.Growth;
import dev.kvorum.api.doctor.MemberFacts.History;
import dev.kvorum.api.doctor.MemberFacts.Raft;
import dev.kvorum.api.doctor.MemberFacts.Shortages;
import dev.kvorum.api.doctor.MemberFacts.Space;
import dev.kvorum.api.doctor.MemberFacts.Syncs;
import dev.kvorum.api.doctor.NetworkFacts.Link;
import dev.kvorum.api.doctor.SecurityFacts.FailedReload;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DoctorTest {
  private static final long MB = 1_000_000;
  private static final long MILLI_NANOS = 1_000_000;
  private static final long HOUR = 3_600;
  private static final long DAY_MILLIS = 86_400_000;

  private final Draft leader = new Draft();
  private final Draft follower = new Draft();
  private final List<Draft> all = new ArrayList<>(List.of(leader, follower, new Draft()));
  private Set<Long> noSpace = Set.of();
  private boolean corrupt;
  private long historyBytes = ClusterFacts.UNKNOWN;

  /// A healthy member, until a test changes it.
  private static final class Draft {
    Raft raft = new Raft(2, 1, 100, 100, 90);
    Space space = new Space(MB, MB, 100 * MB, false, Growth.NONE);
    History history = new History(100, 0, 99, 60, false);
    Syncs syncs = new Syncs(1_000, 20, 4, 2_000_000, 60);
    Backup backup = new Backup(false, 60, 0);
    List<Certificate> certificates = List.of();
    boolean isUp = true;
    boolean isLearner;
    boolean isReadReplica;
    boolean isDamaged;
    Events events = Events.NONE;
    Shortages shortages = Shortages.NONE;
    QuotaFacts quotas = QuotaFacts.NONE;
    DelayFacts delays = DelayFacts.NONE;
    NetworkFacts network = NetworkFacts.NONE;
    boolean isEtcd;
    boolean allowsCommands;
    int initialMembers = 3;
    RecoveryFacts recovery = RecoveryFacts.NONE;
    List<FailedReload> failedReloads = List.of();
    int identitiesHash;

    ExaminedMember build(int id) {
      MemberFacts facts =
          new MemberFacts(
              raft, space, history, syncs, backup, certificates, isDamaged, events, shortages, quotas, delays,
              network, allowsCommands, initialMembers, recovery, new SecurityFacts(failedReloads, identitiesHash));
      boolean answers = isUp && !isEtcd;
      return new ExaminedMember(
          id, "m" + id, List.of("http://m" + id), isLearner, isReadReplica, isUp, answers ? facts : null);
    }
  }

  private ClusterFacts cluster() {
    List<ExaminedMember> members = all.stream().map(draft -> draft.build(all.indexOf(draft) + 1)).toList();
    return new ClusterFacts(members, noSpace, corrupt, historyBytes, 0);
  }

  private List<Finding> findings() {
    return Doctor.examine(cluster());
  }

  /// @param codes critical ones end with `!`
  private void assertFound(String... codes) {
    assertThat(findings()).map(each -> each.code() + (each.isCritical() ? "!" : "")).containsExactly(codes);
  }

  private String command() {
    return findings().get(0).command(Step::line);
  }

  @Test
  void aMemberIsBehindByTimeAndNotByEntries() {
    leader.raft = new Raft(2, 1, 50_000, 50_000, 100);
    assertFound();
    leader.raft = new Raft(2, 1, 101, 101, 101);
    assertFound("member-behind", "member-behind");
  }

  @Test
  void aLostVoterIsCriticalOnlyWithoutAReserve() {
    follower.isUp = false;
    assertFound("member-down!");
    all.addAll(List.of(new Draft(), new Draft()));
    assertFound("member-down");
    all.forEach(draft -> draft.raft = new Raft(3, 0, 100, 100, 90));
    assertFound("no-leader!", "member-down");
  }

  @Test
  void aLostQuorumNamesTheRecoveryThatWouldWork() {
    Draft replica = addReplica();
    all.forEach(draft -> draft.raft = new Raft(3, 0, 100, 100, 90));
    all.subList(0, 2).forEach(draft -> draft.isUp = false);
    replica.allowsCommands = true;
    assertFound("no-quorum!", "member-down!", "member-down!");
    assertThat(findings().get(0).advice()).contains("etcdutl recover").doesNotContain("cluster recover");
    assertThat(command()).endsWith("endpoint status -w table");

    all.get(2).allowsCommands = true;
    assertThat(command())
        .isEqualTo("ETCDCTL_ENDPOINTS=http://m1,http://m2,http://m3,http://m4 etcdctl cluster recover");
    all.get(2).isEtcd = true;
    assertThat(command()).doesNotContain("recover");
    all.get(2).isUp = false;
    assertThat(command()).endsWith("cluster recover");

    replica.isDamaged = true;
    assertThat(findings())
        .noneMatch(finding -> (finding.advice() + finding.command(Step::line)).contains("recover"))
        .anyMatch(finding -> finding.code().equals("no-quorum") && finding.advice().contains("restore a backup"));
  }

  @Test
  void damagedVotersAreRecoveredFromAReadReplica() {
    all.forEach(draft -> draft.isDamaged = true);
    addReplica();
    assertThat(findings().get(0).advice()).contains("restore a backup");
    all.forEach(draft -> draft.allowsCommands = true);
    assertThat(findings().get(0).advice()).contains("`etcdctl cluster recover`", "from m4");
  }

  @Test
  void settingsThatWouldBreakARecoveryAreReportedBeforehand() {
    RecoverySettings usual = new RecoverySettings("m", false, true, 1, 1, false, 7, List.of());
    all.forEach(draft -> draft.recovery = new RecoveryFacts(usual, List.of(), ""));
    assertFound();
    Map<String, RecoverySettings> odd =
        Map.of(
            "--cluster-commands", new RecoverySettings("m2", false, false, 1, 1, false, 7, List.of()),
            "--initial-cluster-token", new RecoverySettings("m2", false, true, 2, 1, false, 7, List.of()),
            "--max-learners", new RecoverySettings("m2", false, true, 1, 2, false, 7, List.of()),
            "--force-new-cluster", new RecoverySettings("m2", false, true, 1, 1, true, 7, List.of()),
            "--backup-url", new RecoverySettings("m2", true, true, 1, 1, false, 0, List.of()));
    odd.forEach(
        (flag, settings) -> {
          follower.recovery = new RecoveryFacts(settings, List.of(), "");
          assertFound("recovery-at-risk");
          assertThat(findings().getFirst().message()).startsWith("Member m2").contains(flag);
        });
  }

  @Test
  void aClusterThatHasMissedARecoveryIsCritical() {
    leader.recovery = new RecoveryFacts(null, List.of(), "later");
    assertFound("cluster-replaced!");
    assertThat(command()).endsWith("cluster restore --history later");
  }

  @Test
  void aFencedMemberIsReportedWithItsState() {
    leader.recovery =
        new RecoveryFacts(null, List.of(new RecoveryFacts.WaitingPeer("m4", "fenced", "no flag")), "");
    assertFound("member-waiting");
    assertThat(findings().getFirst().message()).contains("m4", "fenced");
  }

  private Draft addReplica() {
    Draft replica = new Draft();
    replica.isLearner = true;
    replica.isReadReplica = true;
    all.add(replica);
    return replica;
  }

  /// Gives each member its links.
  ///
  /// @param down such as "12" for the link from m1 to m2
  private void connect(long roundTripMillis, boolean isSettled, String... down) {
    for (int from = 1; from <= all.size(); from++) {
      List<Link> links = new ArrayList<>();
      for (int to = 1; to <= all.size(); to++) {
        if (to != from) {
          links.add(new Link(to, !List.of(down).contains("" + from + to), isSettled, roundTripMillis * MILLI_NANOS));
        }
      }
      all.get(from - 1).network = new NetworkFacts(links, 100 * MILLI_NANOS, 1_000 * MILLI_NANOS);
    }
  }

  private static void setTimeouts(Draft draft, long heartbeatMillis, long electionMillis) {
    draft.network =
        new NetworkFacts(draft.network.links(), heartbeatMillis * MILLI_NANOS, electionMillis * MILLI_NANOS);
  }

  @Test
  void aCutLinkIsMaskedOrStrandsAMember() {
    connect(1, true, "23", "32");
    assertFound("link-cut");
    assertThat(findings().get(0).message()).contains("between members m2 and m3", "masked");
    connect(1, true, "12", "21");
    follower.raft = new Raft(2, 0, 100, 100, 90);
    assertFound("link-cut!");
    assertThat(findings().get(0).message()).contains("between members m1 and m2", "m2 is stranded");
    follower.isEtcd = true;
    assertFound("link-cut!");
    connect(1, true, "32");
    assertThat(findings()).singleElement().matches(finding -> finding.message().contains("masked"));
  }

  @Test
  void theLinksOfAMemberThatReachesTheOthersButAcceptsNoConnectionsAreCut() {
    connect(1, true, "13", "23");
    assertFound("link-cut", "link-cut");
  }

  @Test
  void theLinksOfAMemberThatIsDownOrHasJustComeBackAreNotCut() {
    connect(1, true, "12", "32", "21", "23");
    assertFound();
    follower.isUp = false;
    assertFound("member-down!");
    connect(1, true, "12"); // m3 has not noticed it yet
    assertFound("member-down!");
    follower.isUp = true;
    connect(1, false, "12", "21");
    assertFound();
  }

  @Test
  void aCutLinkTakesTheReserveOfThreeVotersButNotOfFive() {
    connect(1, true, "23", "32");
    assertThat(cluster().failuresTolerated()).isZero();
    all.addAll(List.of(new Draft(), new Draft()));
    connect(1, true, "23", "32");
    assertThat(cluster().failuresTolerated()).isEqualTo(2);
  }

  @Test
  void timeoutsAreComparedWithTheLongestRoundTripBetweenVoters() {
    connect(100, true);
    assertFound();
    connect(150, false);
    assertFound();
    connect(150, true);
    assertFound("timeouts-short");
    assertThat(findings().get(0).message()).contains("takes 150 ms", "100 ms and 1000 ms on m1, m2, m3");
    assertThat(findings().get(0).advice()).contains("--heartbeat-interval=200 --election-timeout=2000");
    all.forEach(draft -> setTimeouts(draft, 200, 2_000));
    assertFound();
    all.forEach(draft -> setTimeouts(draft, 50, 2_000));
    assertFound("timeouts-short");
    all.subList(1, 3).forEach(draft -> draft.isLearner = true);
    assertFound();
  }

  @Test
  void theTimeThatEtcdTakesToRefuseAQuestionIsNoRoundTrip() {
    connect(150, true);
    all.subList(1, 3).forEach(draft -> draft.isEtcd = true);
    assertFound();
  }

  @Test
  void aBusyMachineIsNoDistance() {
    connect(15, true);
    all.forEach(draft -> setTimeouts(draft, 5, 50));
    assertFound();
  }

  @Test
  void differentTimeoutsAreReportedButUnknownOnesAreNot() {
    connect(1, true);
    setTimeouts(follower, 100, 5_000);
    assertFound("timeouts-differ");
    assertThat(findings().get(0).message()).endsWith("100 ms and 1000 ms on m1, m3; 100 ms and 5000 ms on m2.");
    follower.network = NetworkFacts.NONE;
    assertFound();
  }

  private static Delay delay(String resource, long delayed, long meanMillis, long refused) {
    Waits waits = new Waits(delayed, delayed * meanMillis * 1_000_000);
    return new Delay("api", resource, refused, waits, "10.0.0.1:7", waits);
  }

  @Test
  void aConnectionWithLongDelaysIsReportedAmongManyWithShortOnes() {
    Waits noisy = new Waits(60, 60_000_000_000L);
    Waits all = new Waits(10_000, noisy.nanos() + 9_000_000_000L);
    follower.delays = new DelayFacts(List.of(new Delay("api", "log", 0, all, "10.0.0.1:7", noisy)), false);
    assertFound("client-delayed");
    assertThat(findings().get(0).message()).contains("for 6 ms on average", "10.0.0.1:7, with 1000 ms");
  }

  @Test
  void aClientIsReportedForRefusalsAndLongDelaysButNotForABulkLoad() {
    follower.delays = new DelayFacts(List.of(delay("log", 1_000_000, 499, 0), delay("workers", 2, 900, 0)), false);
    assertFound();
    follower.delays = new DelayFacts(List.of(delay("log", 1_000, 500, 3), delay("log", 10, 500, 0)), false);
    assertFound("client-delayed");
    assertThat(findings().get(0).message())
        .isEqualTo(
            "In the last 5 minutes, member m2 has limited the client \"api\" for room in the log. 1,000 requests"
                + " waited, for 500 ms on average. 3 requests failed with \"too many requests\". The most affected"
                + " connection is from 10.0.0.1:7, with 500 ms on average.");
    assertThat(command()).isEqualTo("ETCDCTL_ENDPOINTS=http://m2 etcdctl top --window 5m");
    follower.delays = new DelayFacts(List.of(delay("memory", 0, 0, 1), delay("of_a_later_release", 10, 500, 0)), false);
    assertFound("client-delayed", "client-delayed");
  }

  @Test
  void theWaitForALeaderIsNotBlamedOnAClient() {
    follower.delays = new DelayFacts(List.of(delay("log", 1_000, 2_000, 0)), true);
    assertFound();
    follower.delays = new DelayFacts(List.of(delay("passwords", 1_000, 2_000, 0)), true);
    assertFound("client-delayed");
  }

  @Test
  void aSlowDiskUnderHeavyWritesNamesTheirClient() {
    leader.syncs = new Syncs(100, 90, 0, 50_000_000, 60);
    assertThat(findings().get(0).advice()).startsWith("Move other programs");
    follower.delays = new DelayFacts(List.of(delay("log", 1_000, 100, 0)), false);
    assertFound("slow-disk");
    assertThat(findings().get(0).advice()).startsWith("Check the load first: the client \"api\" sends member m2 more");
  }

  private static QuotaFacts quota(long keys, boolean isRefusing) {
    return new QuotaFacts("a", List.of(new QuotaFacts.Quota("/a b/", 5, MB, keys, 100, true, false, isRefusing)), "");
  }

  @Test
  void aPrefixNearItsQuotaIsReportedOnceAndIsCriticalWhileAMemberRefusesWrites() {
    all.forEach(draft -> draft.quotas = quota(79, false));
    assertFound();
    all.forEach(draft -> draft.quotas = quota(80, false));
    assertFound("prefix-quota-near");
    follower.quotas = quota(100, true);
    assertFound("prefix-quota-near!");
    assertThat(findings().get(0).message())
        .startsWith("The prefix \"/a b/\" takes 100% of its quota: 100 keys of 100 keys. Writes fail");
    assertThat(command()).endsWith("etcdctl du -- '/a b/'");
  }

  @Test
  void membersWithOtherQuotasOrWithoutAnyAreNamed() {
    follower.isEtcd = true;
    assertFound();
    all.forEach(draft -> draft.quotas = quota(1, false));
    assertFound("quotas-differ");
    assertThat(findings().get(0).message()).endsWith("prefix. No quota limits the writes through m2.");
    follower.isEtcd = false;
    follower.quotas = new QuotaFacts("b", List.of(), "line 3: no");
    assertFound("quota-file-invalid", "quotas-differ");
    assertThat(findings().get(1).message()).endsWith("has its own: (m1, m3), (m2).");
    follower.isUp = false;
    assertFound("member-down!");
  }

  @Test
  void learnersAreNoVoters() {
    follower.isLearner = true;
    assertFound("even-voters");
    assertThat(command()).isEqualTo("ETCDCTL_ENDPOINTS=http://m1 etcdctl member promote 2");
    all.add(new Draft());
    assertFound();
  }

  @Test
  void leadershipMovesOnlyToAFasterDisk() {
    leader.syncs = new Syncs(3, 3, 1, 100_000_000, 60);
    assertFound();
    leader.syncs = new Syncs(20, 15, 0, 50_000_000, 60);
    follower.syncs = new Syncs(400, 5, 5, 1_000_000, 60);
    assertFound("slow-disk", "slow-disk");
    assertThat(command()).endsWith("move-leader 3");
    assertThat(findings().get(0).advice()).containsSubsequence("stop the member", "member/wal", "--wal-dir");
    all.get(2).syncs = leader.syncs;
    assertThat(command()).startsWith("iostat");
  }

  @Test
  void freePagesCountOnlyInEtcdAndNeedNoCompaction() {
    follower.space = new Space(90 * MB, 10 * MB, 100 * MB, false, Growth.NONE);
    assertFound();
    follower.space = new Space(90 * MB, 10 * MB, 100 * MB, true, Growth.NONE);
    assertFound("quota-near");
    assertThat(command()).isEqualTo("ETCDCTL_ENDPOINTS=http://m2 etcdctl --command-timeout=10m defrag");
    follower.space = new Space(90 * MB, 10 * MB, 0, true, Growth.NONE);
    assertFound();
  }

  @Test
  void onlyADatabaseWithHistoryIsCompacted() {
    leader.space = new Space(96 * MB, 96 * MB, 100 * MB, false, Growth.NONE);
    assertFound("quota-near!");
    assertThat(command()).endsWith(" du");
    leader.history = new History(500, 10, 5, 60, false);
    assertThat(command()).endsWith("compaction --physical 500");
    assertThat(findings().get(0).advice()).contains("frees is unknown", "permanently discards");
  }

  private String adviceAtQuota(long bytesOfHistory) {
    noSpace = Set.of(1L);
    historyBytes = bytesOfHistory;
    leader.space = new Space(100 * MB, 100 * MB, 100 * MB, false, Growth.NONE);
    return findings().get(0).advice();
  }

  @Test
  void theAdviceAtTheQuotaSaysWhatCompactAtQuotaDoes() {
    assertThat(adviceAtQuota(90 * MB)).contains("With --compact-at-quota on m1, m2, m3, the cluster compacts");
    leader.history = new History(100, 0, 99, 60, false, true);
    assertThat(adviceAtQuota(90 * MB)).contains("With --compact-at-quota on m2, m3,");
    all.forEach(draft -> draft.history = leader.history);
    assertThat(adviceAtQuota(90 * MB)).contains("this cluster compacts").doesNotContain("until it is disarmed");
    assertThat(adviceAtQuota(MB)).contains("Current data fills the quota");
    follower.isEtcd = true;
    assertThat(adviceAtQuota(90 * MB)).contains("Once no member runs etcd");
  }

  @Test
  void historyBetweenCurrentValuesIsAlsoDefragmentedBeforeTheAlarmIsDisarmed() {
    adviceAtQuota(90 * MB);
    assertThat(command()).matches(".*compaction --physical 100 && [^&]*alarm disarm");
    adviceAtQuota(30 * MB);
    assertThat(command()).matches(".*compaction --physical 100( && [^&]*defrag){3} && [^&]*alarm disarm");
  }

  @Test
  void noCommandDisarmsTheCorruptAlarm() {
    noSpace = Set.of(1L);
    assertThat(command()).endsWith("alarm disarm");
    corrupt = true;
    assertFound("corrupt-alarm!", "nospace-alarm!");
    assertThat(findings()).noneMatch(finding -> finding.command(Step::line).contains("disarm"));
  }

  @Test
  void aSnapshotIsNotTakenFromADamagedMember() {
    leader.isDamaged = true;
    assertFound("member-damaged!");
    assertThat(command()).contains("//m2 etcdctl snapshot save");
  }

  @Test
  void aShortGrowthIsNotExtrapolatedFar() {
    leader.space = new Space(MB, MB, 100 * MB, false, new Growth(10 * MB, 10 * HOUR, HOUR));
    assertFound();
    leader.space = new Space(MB, MB, 100 * MB, false, new Growth(10 * MB, 10 * HOUR, 2 * HOUR));
    assertFound("quota-soon");
    assertThat(findings().get(0).message()).endsWith("At 10 MB an hour, it is full in 10 hours.");
  }

  @Test
  void compactionFromOutsideCounts() {
    leader.history = new History(900_000, 500_000, 100, 300, false);
    assertFound();
    leader.history = new History(900_000, 500_000, 100, 26 * HOUR, false);
    assertFound("no-compaction");
    assertThat(command()).endsWith(" 899000");
    leader.history = new History(900_000, 0, 899_000, 26 * HOUR, false);
    assertFound();
  }

  @Test
  void aSnapshotFromAnyMemberIsABackup() {
    all.forEach(draft -> draft.backup = new Backup(false, 26 * HOUR, 0));
    assertFound("no-recent-backup");
    follower.backup = new Backup(false, HOUR, 0);
    assertFound();
    follower.isUp = false;
    assertFound("member-down!");
  }

  @Test
  void aBackupThatWasNotRestoredIsCritical() {
    all.forEach(draft -> draft.backup = new Backup(true, 1, 2, "cdf818194e3a8c32-3a089649", List.of(), false));
    assertFound("backup-not-restored!");
    assertThat(command()).startsWith("etcdutl backup list");
    all.forEach(draft -> draft.allowsCommands = true);
    assertThat(command()).endsWith(" etcdctl cluster restore --history cdf818194e3a8c32-3a089649");
  }

  @Test
  void theLagOfABackupIsJudgedByItsInterval() {
    leader.backup = new Backup(true, 600, 600);
    assertFound();
    leader.backup = new Backup(true, 600, 1);
    assertFound("no-recent-backup");
  }

  @Test
  void votersThatWouldNotContinueTheBackupAreNamed() {
    connect(1, true);
    all.forEach(draft -> draft.backup = new Backup(true, 1, 2));
    assertFound();
    follower.isEtcd = true;
    all.get(2).backup = Backup.UNKNOWN;
    assertFound("backup-partly-off");
    assertThat(findings().get(0).message()).endsWith("leads: m2, m3.");
    all.subList(1, 3).forEach(draft -> draft.isLearner = true);
    assertFound();
  }

  @Test
  void votersMustKnowEachOthersBackupKeysInAnyOrder() {
    all.forEach(draft -> draft.backup = withKeys(1L));
    follower.backup = withKeys(1L, 2L);
    assertFound();
    follower.backup = withKeys(2L, 1L);
    assertFound("backup-keys-differ");
    assertThat(findings().get(0).message()).startsWith("The backup keys of m1, m3 differ from those of m2.");
    leader.backup = withKeys(1L, 2L);
    all.get(2).backup = withKeys(); // an older Kvorum
    addReplica().backup = withKeys(3L);
    assertFound();
  }

  private static Backup withKeys(Long... ids) {
    return new Backup(true, 1, 2, "", List.of(ids), false);
  }

  @Test
  void theMemberWhoseKeyDiffersFromAllOthersIsNamed() {
    all.forEach(draft -> draft.backup = withKeys(1L));
    leader.backup = withKeys(2L);
    assertThat(findings().get(0).message()).startsWith("The backup keys of m1 differ from those of m2.");
  }

  @Test
  void onlyAVoterThatFollowsMustFindTheLeadersBackup() {
    Backup lacking = new Backup(true, 1, 2, "", List.of(), true);
    all.forEach(draft -> draft.backup = withKeys());
    leader.backup = lacking;
    addReplica().backup = lacking;
    assertFound();
    follower.backup = lacking;
    assertFound("backup-not-shared");
    assertThat(findings().get(0).message()).endsWith("--backup-url: m2.");
  }

  @Test
  void aMemberWithoutMetricsIsNotSaidToLackTheBackup() {
    leader.backup = new Backup(true, 1, 2);
    follower.backup = Backup.UNKNOWN;
    assertFound();
  }

  @Test
  void aShortLivedCertificateIsReportedOnlyNearItsEnd() {
    leader.certificates = List.of(new Certificate("peer certificate", "", -2 * DAY_MILLIS, DAY_MILLIS));
    assertFound();
    leader.certificates = List.of(new Certificate("peer certificate", "", -345 * DAY_MILLIS, 20 * DAY_MILLIS));
    follower.certificates = List.of(new Certificate("peer certificate", "/it's $x", -9 * DAY_MILLIS, -3 * DAY_MILLIS));
    assertFound("certificate-expiry!", "certificate-expiry");
    assertThat(findings().get(0).message()).startsWith("The peer certificate of member m2 expired 3 days ago");
    assertThat(command()).contains(" '/it'\\''s $x' ");
  }

  @Test
  void theAlarmOfAMemberWithoutFactsIsNotDisarmed() {
    noSpace = Set.of(2L);
    follower.isUp = false;
    assertThat(findings().get(0).message()).endsWith("member m2 is unknown.");
    assertThat(command()).contains("//m2 etcdctl endpoint status");
  }

  @Test
  void theOnlySurvivorOfARecoveryIsReported() {
    all.retainAll(List.of(leader));
    assertFound();
    leader.allowsCommands = true;
    assertFound("member-alone");
    leader.initialMembers = 1;
    assertFound();
  }

  @Test
  void aReadReplicaIsNotPromoted() {
    follower.isLearner = true;
    follower.isReadReplica = true;
    assertFound("even-voters");
    assertThat(command()).contains("member add");
    all.add(new Draft());
    assertFound();
  }

  @Test
  void aLearnerThatDoesNotRunIsNotPromoted() {
    follower.isLearner = true;
    follower.isUp = false;
    assertFound("member-down", "even-voters");
    assertThat(findings()).noneMatch(finding -> finding.command(Step::line).contains("promote"));
  }

  @Test
  void aRollingRestartIsNoFrequentElection() {
    follower.events = new Events(3, false);
    assertFound();
    follower.events = new Events(5, false);
    assertFound("frequent-elections");
    all.addAll(List.of(new Draft(), new Draft()));
    assertFound();
  }

  @Test
  void aMismatchIsReportedUnlessAnotherFindingExplainsIt() {
    leader.events = new Events(0, true);
    assertFound("members-differ!");
    follower.isDamaged = true;
    assertFound("member-damaged!");
  }

  @Test
  void theOnlyMemberIsNotToldOfOthers() {
    all.retainAll(List.of(leader));
    leader.isDamaged = true;
    assertThat(findings().get(0).advice()).startsWith("It is the only member.").doesNotContain("replace", "voter");
  }

  @Test
  void lowMemoryIsCriticalWhenItStopsAllPuts() {
    leader.shortages = new Shortages(1, false, 0, true, 0);
    follower.shortages = new Shortages(1, true, 100, false, 0);
    assertFound("low-memory!", "disk-full", "low-memory");
  }

  @Test
  void keysThatNearTheirLimitAreAWarning() {
    leader.shortages = new Shortages(0, false, 80, false, 0);
    follower.shortages = new Shortages(0, false, 79, false, 0);
    assertFound("low-memory");
  }

  @Test
  void aBusyMemberIsToldOfTheOptimizingCompiler() {
    leader.shortages = new Shortages(0, false, 0, false, 10_000);
    follower.shortages = new Shortages(0, false, 0, false, 9_999);
    assertFound("busy-without-c2");
    assertThat(findings().get(0).advice()).contains("KVORUM_COMPILER=c2");
  }

  @Test
  void aFailedReloadIsCriticalIfItKeepsARevocationOutOfForce() {
    leader.failedReloads = List.of(new FailedReload("cert-file", ""));
    follower.failedReloads = List.of(new FailedReload("peer-crl-file", "x509: malformed crl"));
    assertFound("reload-failed!", "reload-failed");
    assertThat(findings().get(0).message())
        .isEqualTo("Member m2 cannot reload peer-crl-file, and keeps the old content: x509: malformed crl");
  }

  @Test
  void membersWithAnotherIdentityFileOrNoneAreNamed() {
    all.forEach(member -> member.identitiesHash = 1);
    assertFound();
    follower.identitiesHash = 2;
    all.get(2).isEtcd = true;
    assertFound("identities-differ");
    assertThat(findings().get(0).message()).endsWith(": m1; m2; m3 (none).");
  }
}
