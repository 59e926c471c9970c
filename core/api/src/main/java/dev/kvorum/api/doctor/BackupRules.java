package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.MemberFacts.Backup;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The age of the newest backup, voters that do not continue it, and a backup that should have been restored.
final class BackupRules {
  private static final long LAG_SECONDS_MAX = 60;
  private static final long CRITICAL_LAG_SECONDS = 3_600;

  /// Allows for a daily job.
  private static final long SNAPSHOT_SECONDS_MAX = 25 * 3_600;

  private static final String VARIABLES = " First set its variables as in the member's settings (/etc/default/etcd).";

  private BackupRules() {}

  static void check(ClusterFacts cluster, List<Finding> findings) {
    cluster.answering().stream()
        .map(member -> member.facts().backup())
        .min(Comparator.comparing((Backup backup) -> !backup.isContinuous()).thenComparingLong(Backup::ageSeconds))
        .flatMap(newest -> newest.isContinuous() ? lagging(cluster, newest) : missing(cluster, newest))
        .ifPresent(findings::add);
    cluster.answering().stream()
        .map(member -> member.facts().backup().unrestoredHistory())
        .filter(history -> !history.isEmpty())
        .findFirst()
        .ifPresent(history -> findings.add(notRestored(cluster, history)));
    partlyOff(cluster).ifPresent(findings::add);
    notShared(cluster).ifPresent(findings::add);
    differentKeys(cluster).ifPresent(findings::add);
  }

  private static Optional<Finding> notShared(ClusterFacts cluster) {
    List<ExaminedMember> lacking =
        cluster.answering().stream()
            .filter(member -> !member.isLearner() && member.id() != cluster.leaderId())
            .filter(member -> member.facts().backup().lacksLeadersObjects())
            .toList();
    if (lacking.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Problem.BACKUP_NOT_SHARED, false, 0,
            "These members do not find the leader's backup at their --backup-url: " + ExaminedMember.labels(lacking)
                + ".",
            "Check the mount and --backup-url on every voter, including the leader, which may write to its own disk."
                + " Each member checks once a minute. Until this finding ends, save snapshots.",
            cluster.best().saveSnapshot()));
  }

  /// Each voter must decrypt what each other voter encrypts. The order of the keys differs while they are changed.
  /// Names the fewest members that disagree with one voter.
  private static Optional<Finding> differentKeys(ClusterFacts cluster) {
    List<ExaminedMember> voters =
        cluster.answering().stream().filter(member -> !member.isLearner() && !keyIds(member).isEmpty()).toList();
    return voters.stream()
        .map(writer -> new KeyMismatch(writer, unableToRead(writer, voters)))
        .filter(mismatch -> !mismatch.readers().isEmpty())
        .min(Comparator.comparingInt(mismatch -> mismatch.readers().size()))
        .map(KeyMismatch::finding);
  }

  private record KeyMismatch(ExaminedMember writer, List<ExaminedMember> readers) {
    Finding finding() {
      return new Finding(
          Problem.BACKUP_KEYS_DIFFER, false, 0,
          "The backup keys of " + ExaminedMember.labels(readers) + " differ from those of " + writer.label()
              + ". The continuous backup stops while a member with the wrong keys leads.",
          "Overwrite no key yet. On each machine, the command shows whether its keys open the backup." + VARIABLES
              + " Then give every voter the right file, and restart the changed members.",
          Step.shell("etcdutl backup verify \"$ETCD_BACKUP_URL\" --key-file \"$ETCD_BACKUP_KEY_FILE\""));
    }
  }

  private static List<ExaminedMember> unableToRead(ExaminedMember writer, List<ExaminedMember> voters) {
    return voters.stream().filter(reader -> !keyIds(reader).contains(keyIds(writer).get(0))).toList();
  }

  private static List<Long> keyIds(ExaminedMember member) {
    return member.facts().backup().keyIds();
  }

  /// Needs the facts of a current Kvorum. Through etcd's API, a member without metrics also seems to have no backup.
  private static Optional<Finding> partlyOff(ClusterFacts cluster) {
    List<ExaminedMember> lacking =
        cluster.voters().stream().filter(voter -> voter.isReachable() && !hasContinuousBackup(voter)).toList();
    if (lacking.isEmpty()
        || cluster.members().stream().noneMatch(each -> each.network().isKnown() && hasContinuousBackup(each))) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Problem.BACKUP_PARTLY_OFF, false, 0,
            "The continuous backup stops while one of these members leads: " + ExaminedMember.labels(lacking) + ".",
            "Give every voter the same --backup-url. etcd has no continuous backup, so save snapshots regularly while"
                + " a voter runs etcd.",
            cluster.best().saveSnapshot()));
  }

  private static boolean hasContinuousBackup(ExaminedMember member) {
    return member.answer() != null && member.facts().backup().isContinuous();
  }

  private static Finding notRestored(ClusterFacts cluster, String history) {
    boolean isLive = cluster.allowsCommands();
    return new Finding(
        Problem.BACKUP_NOT_RESTORED, true, 0,
        "This cluster began empty, but its backup holds the data of an earlier cluster: " + history + ".",
        "If the volumes were lost, stop the clients, and restore that history"
            + (isLive
                ? ". The command prints the plan, and changes nothing."
                : " with `etcdutl backup restore`. The command lists the backup." + VARIABLES)
            + " If that history is not wanted, delete its directory in the store, or give this cluster its own"
            + " --backup-url.",
        isLive
            ? cluster.atAll("cluster restore --history " + Step.quote(history))
            : Step.shell("etcdutl backup list \"$ETCD_BACKUP_URL\""));
  }

  private static Optional<Finding> lagging(ClusterFacts cluster, Backup backup) {
    long overdueSeconds = backup.ageSeconds() - 2 * backup.intervalSeconds();
    if (overdueSeconds <= LAG_SECONDS_MAX) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Problem.NO_RECENT_BACKUP, overdueSeconds > CRITICAL_LAG_SECONDS, 0,
            "The continuous backup is " + Figures.time(backup.ageSeconds()) + " behind.",
            "The backup needs a leader with --backup-url. Search the leader's log for \"the backup failed\". Until the"
                + " backup works again, save snapshots.",
            cluster.best().saveSnapshot()));
  }

  /// A member without an answer may be the one that the snapshots come from.
  private static Optional<Finding> missing(ClusterFacts cluster, Backup backup) {
    List<ExaminedMember> answering = cluster.answering();
    boolean hasKeys =
        answering.stream().map(member -> member.facts().history()).anyMatch(each -> each != null && each.keys() > 0);
    if (!hasKeys || backup.ageSeconds() <= SNAPSHOT_SECONDS_MAX || !answering.containsAll(cluster.voters())) {
      return Optional.empty();
    }
    return Optional.of(
        new Finding(
            Problem.NO_RECENT_BACKUP, false, 0,
            "No snapshot has been saved for at least " + Figures.time(backup.ageSeconds())
                + ", and there is no continuous backup.",
            "Save a snapshot every day, and keep it on another machine. Kvorum can also back up with --backup-url.",
            cluster.best().saveSnapshot()));
  }
}
