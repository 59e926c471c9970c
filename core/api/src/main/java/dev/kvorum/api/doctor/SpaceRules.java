package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.MemberFacts.Growth;
import dev.kvorum.api.doctor.MemberFacts.History;
import dev.kvorum.api.doctor.MemberFacts.Space;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The quota and compaction. All members hold the same keys, so only the fullest member is reported.
final class SpaceRules {
  private static final int NEAR_PERCENT = 80;
  private static final int CRITICAL_PERCENT = 95;
  private static final long HOUR_SECONDS = 3_600;

  /// A forecast reaches at most so many times as far as the growth has lasted.
  private static final int FORECAST_FACTOR = 6;

  /// About what the database stores for a revision besides its key and value.
  private static final long REVISION_OVERHEAD_BYTES = 60;

  private static final long REVISIONS_KEPT = 1_000;
  private static final String PATIENT = "--command-timeout=10m ";
  private static final String DEFRAG_WARNING = " An etcd member serves no requests while it is defragmented.";

  private final ClusterFacts cluster;
  private final ExaminedMember member;
  private final Space space;
  private final @Nullable History history;

  private record Remedy(String advice, List<Step> steps, boolean freesSpace) {}

  private SpaceRules(ClusterFacts cluster, ExaminedMember member) {
    this.cluster = cluster;
    this.member = member;
    this.space = member.facts().space();
    this.history = member.facts().history();
  }

  static void check(ClusterFacts cluster, List<Finding> findings) {
    List<SpaceRules> fullestFirst =
        cluster.answering().stream()
            .map(member -> new SpaceRules(cluster, member))
            .sorted(Comparator.comparingLong(rules -> -rules.space.percent()))
            .toList();
    fullestFirst.stream().flatMap(rules -> rules.quota().stream()).limit(1).forEach(findings::add);
    fullestFirst.stream().flatMap(rules -> rules.compaction().stream()).limit(1).forEach(findings::add);
  }

  private Optional<Finding> quota() {
    String usage =
        "The database of member " + member.label() + " takes " + Figures.bytes(space.countedBytes())
            + (space.quotaBytes() <= 0
                ? "."
                : ", " + space.percent() + "% of its quota of " + Figures.bytes(space.quotaBytes()) + ".");
    if (!cluster.noSpaceIds().isEmpty()) {
      return alarm(usage);
    }
    Growth growth = space.growth();
    long left = growth.secondsUntilQuota();
    boolean isSoon = left > 0 && left <= Math.min(24 * HOUR_SECONDS, FORECAST_FACTOR * growth.observedSeconds());
    boolean isNear = space.percent() >= NEAR_PERCENT;
    if (isSoon) {
      usage += " At " + Figures.bytes(growth.bytesPerHour()) + " an hour, it is full in " + Figures.time(left) + ".";
    } else if (!isNear) {
      return Optional.empty();
    }
    boolean isCritical = space.percent() >= CRITICAL_PERCENT || (isSoon && left <= HOUR_SECONDS);
    return finding(isNear ? Problem.QUOTA_NEAR : Problem.QUOTA_SOON, isCritical, usage, remedy());
  }

  private Optional<Finding> finding(Problem problem, boolean isCritical, String message, Remedy remedy) {
    return Optional.of(new Finding(problem.code(), isCritical, member.id(), message, remedy.advice(), remedy.steps()));
  }

  private Optional<Finding> alarm(String usage) {
    List<ExaminedMember> raisers =
        cluster.members().stream().filter(each -> cluster.noSpaceIds().contains(each.id())).toList();
    String message =
        "The NOSPACE alarm" + (raisers.isEmpty() ? "" : " of " + ExaminedMember.labels(raisers))
            + " is active, and the cluster refuses puts. ";
    for (ExaminedMember raiser : raisers) {
      if (raiser.answer() == null && space.percent() < NEAR_PERCENT) {
        return Optional.of(
            new Finding(
                Problem.NOSPACE_ALARM, true, raiser.id(),
                message + "The database size of member " + raiser.label() + " is unknown.",
                "Examine that member before you disarm the alarm. An etcd member may need a defragmentation.",
                raiser.etcdctl("endpoint status -w table")));
      }
    }
    return finding(Problem.NOSPACE_ALARM, true, message + usage, alarmRemedy());
  }

  private Remedy alarmRemedy() {
    if (cluster.hasCorruptAlarm()) {
      return new Remedy(
          "Resolve the CORRUPT alarm first: it prevents compaction, and \"alarm disarm\" clears both alarms.",
          List.of(cluster.etcdctl("alarm list")), false);
    }
    String room = "There is room again on " + ExaminedMember.labels(cluster.answering()) + ".";
    Remedy first = space.percent() < NEAR_PERCENT ? new Remedy(room, List.of(), true) : remedy();
    List<Step> steps = new ArrayList<>(first.steps());
    if (first.freesSpace()) {
      steps.add(cluster.etcdctl("alarm disarm"));
    }
    return new Remedy(first.advice() + " " + endOfAlarm(first.freesSpace()), steps, first.freesSpace());
  }

  private String endOfAlarm(boolean canFreeSpace) {
    String manual = "The alarm stays until it is disarmed.";
    if (!canFreeSpace) {
      boolean isKnown = cluster.historyBytes() != ClusterFacts.UNKNOWN;
      return manual + (isKnown ? " Current data fills the quota, and --compact-at-quota removes only history." : "");
    }
    List<ExaminedMember> answering = cluster.answering();
    if (answering.stream().allMatch(SpaceRules::runsEtcd)) {
      return manual;
    }
    String effect = "compacts the history that is older than five minutes, and clears the alarm by itself.";
    if (answering.stream().anyMatch(SpaceRules::runsEtcd)
        || cluster.members().stream().anyMatch(ExaminedMember::isUnexamined)) {
      return manual + " Once no member runs etcd, a cluster with --compact-at-quota " + effect;
    }
    List<ExaminedMember> lacking = answering.stream().filter(each -> !each.isLearner() && lacksFlag(each)).toList();
    return lacking.isEmpty()
        ? "With --compact-at-quota, this cluster " + effect + " The commands do not wait for that."
        : manual + " With --compact-at-quota on " + ExaminedMember.labels(lacking) + ", the cluster " + effect;
  }

  private static boolean runsEtcd(ExaminedMember member) {
    return member.facts().space().countsFreePages();
  }

  private static boolean lacksFlag(ExaminedMember member) {
    History history = member.facts().history();
    return history == null || !history.compactsAtQuota();
  }

  private Remedy remedy() {
    List<Step> steps = new ArrayList<>();
    for (ExaminedMember each : cluster.answering()) {
      if (runsEtcd(each) && !each.isLearner()) {
        steps.add(each.etcdctl(PATIENT + "defrag"));
      }
    }
    long freeBytes = space.countedBytes() - space.inUseBytes();
    if (!steps.isEmpty() && freeBytes >= space.fileBytes() / 4) {
      String advice = "Defragmentation frees " + Figures.bytes(freeBytes) + ", and loses no data.";
      return new Remedy(advice + DEFRAG_WARNING, steps, true);
    }
    if (history != null && isWorthCompacting(history)) {
      String advice = gain(history) + compactionWarning(history.revision()) + (steps.isEmpty() ? "" : DEFRAG_WARNING);
      steps.add(0, compact(history.revision()));
      if (!cluster.noSpaceIds().isEmpty() && mayFreeNoPages(history)) {
        cluster.answering().stream()
            .filter(each -> !runsEtcd(each) && !each.isLearner())
            .forEach(each -> steps.add(each.etcdctl(PATIENT + "defrag")));
      }
      return new Remedy(advice, steps, true);
    }
    return new Remedy(
        (history == null ? "" : gain(history))
            + "Find what fills the database, delete the keys that you do not need, and compact the history"
            + (steps.isEmpty() ? "" : " and defragment") + ". Or raise --quota-backend-bytes on all members.",
        List.of(cluster.etcdctl(steps.isEmpty() ? "du" : "get '' --prefix --keys-only --limit=1000")), false);
  }

  /// History and current values share pages, and a page is merged with another only when it is three quarters empty.
  private boolean mayFreeNoPages(History history) {
    return cluster.historyBytes() != ClusterFacts.UNKNOWN && freedBytes(history) < space.inUseBytes() / 4 * 3;
  }

  /// Without the bytes, the number of revisions is the only hint.
  private boolean isWorthCompacting(History history) {
    return cluster.historyBytes() == ClusterFacts.UNKNOWN
        ? history.obsoleteRevisions() > history.keys() / 10
        : freedBytes(history) > space.inUseBytes() / 10;
  }

  private long freedBytes(History history) {
    return Math.min(space.inUseBytes(), cluster.historyBytes() + REVISION_OVERHEAD_BYTES * history.obsoleteRevisions());
  }

  private String gain(History history) {
    if (cluster.historyBytes() == ClusterFacts.UNKNOWN) {
      return "How much a compaction frees is unknown. ";
    }
    if (freedBytes(history) == 0) {
      return "A compaction frees nothing. ";
    }
    String about = isWorthCompacting(history) ? "about " : "only about ";
    return "A compaction frees " + about + Figures.bytes(freedBytes(history)) + ". ";
  }

  /// A daily job is enough, unless a history that was never compacted already takes half of the quota.
  private Optional<Finding> compaction() {
    if (history == null || history.hasAutoCompaction() || cluster.isBehind(member)) {
      return Optional.empty();
    }
    boolean isNever = history.compactRevision() == 0;
    boolean isOld = history.uncompactedSeconds() > 25 * HOUR_SECONDS && history.obsoleteRevisions() >= 10_000;
    boolean isLarge = isNever && space.percent() >= 50 && history.obsoleteRevisions() > Math.max(100, history.keys());
    if (!isOld && !(isLarge && isWorthCompacting(history))) {
      return Optional.empty();
    }
    String age = Figures.time(history.uncompactedSeconds());
    long revision = history.revision() - Math.min(REVISIONS_KEPT, history.revisions() / 10);
    return Optional.of(
        new Finding(
            Problem.NO_COMPACTION, false, 0,
            "The history has " + (isNever ? "never been compacted" : "not been compacted for " + age)
                + ". It holds " + Figures.count(history.revisions(), "revision", "revisions") + ".",
            "Set --auto-compaction-retention=1h on all members, or repair the job that compacts. "
                + compactionWarning(revision)
                + (quota().isPresent() ? " Skip this command if you compact because of the quota." : ""),
            compact(revision)));
  }

  private Step compact(long revision) {
    return cluster.etcdctl(PATIENT + "compaction --physical " + revision);
  }

  private static String compactionWarning(long revision) {
    return "The command permanently discards the history before revision " + revision + ". Current values stay.";
  }
}
