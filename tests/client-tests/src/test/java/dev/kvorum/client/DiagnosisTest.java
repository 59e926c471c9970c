package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.inspectpb.BackupSpan;
import dev.kvorum.api.inspectpb.BackupsRequest;
import dev.kvorum.api.inspectpb.BackupsResponse;
import dev.kvorum.api.inspectpb.Finding;
import dev.kvorum.api.inspectpb.MemberReport;
import dev.kvorum.api.inspectpb.ReportRequest;
import dev.kvorum.api.inspectpb.ReportResponse;
import dev.kvorum.api.inspectpb.Sample;
import dev.kvorum.api.inspectpb.TimelineRequest;
import dev.kvorum.api.inspectpb.TimelineResponse;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.testing.LongTier;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/// The service `Diagnosis` of real members, whose clock the test moves.
class DiagnosisTest {
  /// A cut must be in a sample that is 5 s old. A member's second sample comes up to 7.5 s after its start, depending
  /// on the time of day.
  private static final Duration UNTIL_CUT_IS_REPORTED = Duration.ofSeconds(13);

  private static byte[] ask(Etcd client, String method, MessageLite request) throws Exception {
    return call(client, method, request).get(30, TimeUnit.SECONDS);
  }

  /// A manual clock allows no socket, and the public client lacks these calls.
  private static CompletableFuture<byte[]> call(Etcd client, String method, MessageLite request) throws Exception {
    var requests =
        (Requests) ReflectionSupport.tryToReadFieldValue(Etcd.class.getDeclaredField("requests"), client).get();
    return Objects.requireNonNull(requests).calls()
        .ask("inspectpb.Diagnosis/" + method, request.toByteArray(), CallOptions.NONE);
  }

  private static ReportResponse report(Etcd client) throws Exception {
    return ReportResponse.parseFrom(ask(client, "Report", ReportRequest.getDefaultInstance()));
  }

  private static List<String> codes(Etcd client) throws Exception {
    return report(client).getFindingsList().stream().map(Finding::getCode).toList();
  }

  private static Kvorum.Builder withFewTicks() {
    return Kvorum.builder()
        .manualClock()
        .heartbeatInterval(Duration.ofSeconds(5))
        .electionTimeout(Duration.ofSeconds(25));
  }

  @Test
  void theAdviceAtTheQuotaNamesTheMembersWithoutCompactAtQuota() throws Exception {
    try (Kvorum cluster =
        withFewTicks().members(3).quotaBackendBytes(1 << 20).memberFlag("member-1", "compact-at-quota", "true")
            .start()) {
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 20; i++) {
                  cluster.client().keys().put("k", "v".repeat(100_000));
                  cluster.clock().advance(Duration.ofMillis(200));
                }
              })
          .hasMessageContaining("database space exceeded");
      assertThat(report(cluster.client()).getFindings(0).getAdvice())
          .contains("With --compact-at-quota on member-2, member-3,");
    }
  }

  @Test
  void aFrozenMemberDelaysTheReportByOneSecond() throws Exception {
    try (Kvorum cluster = Kvorum.builder().members(3).manualClock().start()) {
      cluster.clock().advance(Duration.ofSeconds(20));
      assertThat(codes(cluster.client())).isEmpty();
      follower(cluster).pause();
      var answer = call(cluster.client(), "Report", ReportRequest.getDefaultInstance());
      cluster.clock().advance(Duration.ofMillis(1_001));
      ReportResponse report = ReportResponse.parseFrom(answer.get(30, TimeUnit.SECONDS));
      assertThat(report.getFindingsList()).map(Finding::getCode).containsExactly("member-down");
      assertThat(report.getFailuresTolerated()).isZero();
      assertThat(report.getLeaderId()).isEqualTo(cluster.leader().id());
    }
  }

  @Test
  void aFullDiskIsReportedUntilItHasRoom() throws Exception {
    try (Kvorum etcd = withFewTicks().start()) {
      etcd.clock().advance(Duration.ofSeconds(10));
      etcd.leader().fillDisk();
      etcd.clock().advance(Duration.ofSeconds(10));
      assertThat(codes(etcd.client())).containsExactly("disk-full");

      etcd.leader().repairDisk();
      etcd.clock().advance(Duration.ofSeconds(10));
      assertThat(codes(etcd.client())).isEmpty();
    }
  }

  private static EmbeddedMember follower(Kvorum cluster) {
    return cluster.members().stream().filter(member -> !member.isLeader()).findFirst().orElseThrow();
  }

  @Test
  void aMemberThatWasCutOffIsBehindUntilItCatchesUp() throws Exception {
    try (Kvorum cluster = Kvorum.builder().members(3).manualClock().start()) {
      EmbeddedMember follower = follower(cluster);
      follower.cutOff();
      cluster.client().keys().put("a", "1");
      cluster.clock().advance(Duration.ofSeconds(15));
      assertThat(codes(follower.client())).containsExactly("no-quorum", "member-down", "member-down");
      follower.reconnect();
      assertThat(codes(cluster.client())).containsExactly("no-leader", "member-behind");
      cluster.clock().advance(Duration.ofSeconds(2));
      assertThat(codes(cluster.client())).isEmpty();
    }
  }

  @Test
  void everyMemberReportsAMaskedCutAndNoMemberAsDown() throws Exception {
    try (Kvorum cluster = Kvorum.builder().members(3).manualClock().start()) {
      EmbeddedMember first = cluster.leader();
      EmbeddedMember follower = follower(cluster);
      first.cutLink(follower);
      cluster.clock().advance(UNTIL_CUT_IS_REPORTED);
      for (EmbeddedMember member : cluster.members()) {
        ReportResponse report = report(member.client());
        assertThat(report.getFindingsList()).map(Finding::getCode).containsExactly("link-cut");
        assertThat(report.getFindings(0).getMessage()).contains(first.name(), follower.name(), "masked");
        assertThat(report.getLinksList()).map(link -> link.getState().name()).containsExactly("CUT", "UP", "UP");
        assertThat(report.getWhyLeader()).contains(first.name(), "handed over because it did not reach");
        assertThat(report.getMembersList()).allMatch(MemberReport::getHasDetails);
        assertThat(report.getFailuresTolerated()).isZero();
      }
      first.restoreLink(follower);
      cluster.clock().advance(Duration.ofSeconds(1));
      assertThat(codes(cluster.client())).isEmpty();
    }
  }

  @Test
  void aMemberIsStrandedIfNoVoterReachesAllOthers() throws Exception {
    try (Kvorum cluster = Kvorum.builder().members(5).manualClock().start()) {
      EmbeddedMember leader = cluster.leader();
      List<EmbeddedMember> others = cluster.members().stream().filter(member -> !member.equals(leader)).toList();
      leader.cutLink(others.get(0));
      others.get(1).cutLink(others.get(2));
      others.get(1).cutLink(others.get(3));
      cluster.clock().advance(UNTIL_CUT_IS_REPORTED);
      ReportResponse report = report(leader.client());
      assertThat(report.getFindings(0).getSeverity()).isEqualTo(Finding.Severity.CRITICAL);
      assertThat(report.getFindings(0).getMessage()).contains(others.get(0).name() + " is stranded");
      assertThat(report.getWhyLeader()).contains("no healthy voter reaches more members");
    }
  }

  @Test
  void noLinkIsReportedAsCutWhileAMemberStopsAndComesBack() throws Exception {
    try (Kvorum cluster = Kvorum.builder().members(3).manualClock().start()) {
      EmbeddedMember follower = follower(cluster);
      for (Runnable step : List.<Runnable>of(() -> {}, follower::kill, follower::restart)) {
        step.run();
        for (int i = 0; i < 40; i++) {
          assertThat(codes(cluster.client())).doesNotContain("link-cut");
          cluster.clock().advance(Duration.ofMillis(300));
        }
      }
    }
  }

  @Test
  void theTimelineCountsTheRequestsOfAllMembersButNoInspections() throws Exception {
    try (Kvorum cluster = withFewTicks().members(3).start()) {
      cluster.clock().advance(Duration.ofMinutes(20));
      for (EmbeddedMember member : cluster.members()) {
        member.client().keys().put(member.name(), "1");
        member.client().keys().get(member.name());
        assertThat(codes(member.client())).isEmpty();
      }
      cluster.clock().advance(Duration.ofSeconds(20));
      List<Sample> samples = timeline(cluster, 0);
      // The members sample at different times here, which can move each end by a sample.
      assertThat(samples.size()).isBetween(178, 181);
      assertThat(samples.stream().mapToLong(Sample::getReads).sum()).isEqualTo(3);
      assertThat(samples.stream().mapToLong(Sample::getWrites).sum()).isEqualTo(3);
      assertThat(samples.getLast().getKeys()).isEqualTo(3);
      assertThat(timeline(cluster, follower(cluster).id()).stream().mapToLong(Sample::getWrites).sum()).isOne();
      assertThatThrownBy(() -> timeline(cluster, 7)).hasMessageContaining("member not found");
    }
  }

  @Test
  void theTimelineTellsARestrictedUserNoKeyCount() throws Exception {
    try (Kvorum etcd = withFewTicks().start()) {
      etcd.client().keys().put("a", "1");
      etcd.client().users().add("root", "pw");
      etcd.client().users().add("guest", "pw");
      etcd.client().users().grantRole("root", "root");
      etcd.client().users().enableAuth();
      etcd.clock().advance(Duration.ofSeconds(20));
      assertThat(keyCount(etcd.newClient("root", "pw"))).isOne();
      assertThat(keyCount(etcd.newClient("guest", "pw"))).isZero();
    }
  }

  private static long keyCount(Etcd client) throws Exception {
    byte[] answer = ask(client, "Timeline", TimelineRequest.getDefaultInstance());
    return TimelineResponse.parseFrom(answer).getSamplesList().getLast().getKeys();
  }

  private static List<Sample> timeline(Kvorum cluster, long memberId) throws Exception {
    TimelineRequest request = TimelineRequest.newBuilder().setMemberId(memberId).build();
    return TimelineResponse.parseFrom(ask(cluster.client(), "Timeline", request)).getSamplesList();
  }

  @Test
  void steadyGrowthIsReportedUnlessCompactionWillLimitIt() throws Exception {
    assertThat(codesAfterGrowth("0")).containsExactly("quota-soon");
    assertThat(codesAfterGrowth("20m")).isEmpty();
  }

  private static List<String> codesAfterGrowth(String retention) throws Exception {
    try (Kvorum etcd = withFewTicks().quotaBackendBytes(8 << 20).flag("auto-compaction-retention", retention).start()) {
      for (int i = 0; i < 80; i++) {
        etcd.client().keys().put("key", "v".repeat(25_000));
        etcd.clock().advance(Duration.ofSeconds(15));
      }
      return codes(etcd.client());
    }
  }

  @LongTier
  @Test
  void aDayWithoutSnapshotAndCompactionIsReportedUntilBothAreMade() throws Exception {
    try (Kvorum etcd = withFewTicks().start()) {
      for (int i = 0; i < 10_100; i++) {
        etcd.client().keys().put("key", "v");
      }
      etcd.clock().advance(Duration.ofHours(24));
      assertThat(codes(etcd.client())).isEmpty();
      etcd.clock().advance(Duration.ofHours(2));
      assertThat(codes(etcd.client())).containsExactly("no-recent-backup", "no-compaction");
      etcd.client().maintenance().snapshot(OutputStream.nullOutputStream());
      etcd.compact();
      assertThat(codes(etcd.client())).isEmpty();
    }
  }

  @Test
  void aBackupIsListedAndItsFailureIsReported(@TempDir Path directory) throws Exception {
    Path store = directory.resolve("store");
    try (Kvorum etcd = withFewTicks().flag("backup-url", "file://" + store).start()) {
      etcd.client().keys().put("a", "1");
      etcd.clock().advance(Duration.ofMinutes(3));
      BackupsResponse listed = backups(etcd);
      assertThat(listed.getUrl()).isEqualTo("file://" + store);
      assertThat(listed.getSpansList()).map(BackupSpan::getLastRevision).containsExactly(2L);
      assertThat(listed.getStoredBytes()).isGreaterThan(listed.getSnapshots(0).getBytes());
      assertThat(codes(etcd.client())).isEmpty();

      Files.move(store, directory.resolve("moved"));
      Files.createFile(store);
      assertThat(backups(etcd)).isEqualTo(listed);
      etcd.client().keys().put("a", "2");
      etcd.clock().advance(Duration.ofMinutes(2));
      assertThat(backups(etcd).getError()).startsWith("cannot list").endsWithIgnoringCase("not a directory");
      assertThat(codes(etcd.client())).containsExactly("no-recent-backup");
    }
  }

  @Test
  void aStoreThatIsNoLongerMountedIsNotCreatedAgain(@TempDir Path directory) throws Exception {
    Path volume = directory.resolve("volume");
    try (Kvorum etcd = withFewTicks().flag("backup-url", "file://" + volume.resolve("store")).start()) {
      etcd.client().keys().put("a", "1");
      etcd.clock().advance(Duration.ofMinutes(1));

      EmbeddedMember member = etcd.members().getFirst();
      member.kill();
      Files.move(volume, directory.resolve("elsewhere"));
      Files.createDirectory(volume);
      member.restart();
      etcd.client().keys().put("a", "2");
      etcd.clock().advance(Duration.ofMinutes(3));
      assertThat(volume).isEmptyDirectory();
      assertThat(codes(etcd.client())).containsExactly("no-recent-backup");

      Files.move(directory.resolve("elsewhere/store"), volume.resolve("store"));
      etcd.clock().advance(Duration.ofMinutes(2));
      assertThat(backups(etcd).getSpansList()).map(BackupSpan::getLastRevision).containsExactly(3L);
    }
  }

  private static BackupsResponse backups(Kvorum etcd) throws Exception {
    return BackupsResponse.parseFrom(ask(etcd.client(), "Backups", BackupsRequest.getDefaultInstance()));
  }
}
