package dev.kvorum.api.doctor;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// The flags of one member on which a recovery depends. `doctor` and the plans of `etcdctl cluster` compare them.
///
/// @param backupUrlHash 0 without a backup
/// @param backupKeyIds as in [MemberFacts.Backup]
public record RecoverySettings(
    String name, boolean isReadReplica, boolean allowsCommands, long tokenHash, int learnersMax,
    boolean forcesNewCluster, long backupUrlHash, List<Long> backupKeyIds) {

  /// @param problem under which `doctor` reports the difference
  public record Difference(Problem problem, String message, String advice) {}

  /// What would make a recovery fail, keep a member out of the recovered cluster, or lose the backup.
  public static List<Difference> differences(List<RecoverySettings> members) {
    Differences found = new Differences();
    found.add(
        Problem.RECOVERY_AT_RISK, having(members, each -> !each.allowsCommands),
        "%s: --self-heal or --cluster-commands is missing. While such a member runs, `etcdctl cluster` is refused. If"
            + " it returns after a restore or a recovery, it stops serving, and does not join.",
        "Give all members both flags");
    found.add(
        Problem.RECOVERY_AT_RISK, minority(members, RecoverySettings::tokenHash),
        "%s: --initial-cluster-token differs from that of the other members. Such a member cannot join again.",
        "Give all members the same token");
    found.add(
        Problem.RECOVERY_AT_RISK, minority(members, RecoverySettings::learnersMax),
        "%s: --max-learners differs from that of the other members, so read replicas cannot join again.",
        "Give all members the same value");
    found.add(
        Problem.RECOVERY_AT_RISK, having(members, RecoverySettings::forcesNewCluster),
        "%s: --force-new-cluster is still set. A restart without a quorum would create a second cluster.",
        "Remove that flag");
    List<RecoverySettings> withBackup = having(members, each -> each.backupUrlHash != 0);
    List<RecoverySettings> without = withBackup.isEmpty() ? List.of() : having(members, m -> m.backupUrlHash == 0);
    found.add(
        Problem.RECOVERY_AT_RISK, having(without, RecoverySettings::isReadReplica),
        "%s: --backup-url is missing. A cluster that is recovered from such a read replica has no backup.",
        "Give the read replicas the backup flags of the voters");
    found.add(
        Problem.BACKUP_PARTLY_OFF, having(without, each -> !each.isReadReplica),
        "%s: --backup-url is missing. The backup stops while such a member leads.", "Give all members that flag");
    found.add(
        Problem.BACKUP_NOT_SHARED, minority(withBackup, RecoverySettings::backupUrlHash),
        "%s: --backup-url differs from that of the other members. A plan reads only the store of one member.",
        "Unless the URLs lead to one store, give all members the same");
    found.add(
        Problem.BACKUP_KEYS_DIFFER, minority(withBackup, each -> Set.copyOf(each.backupKeyIds)),
        "%s: the backup keys differ from those of the other members.", "Give all members the same key file");
    return found.all;
  }

  private static final class Differences {
    private final List<Difference> all = new ArrayList<>();

    void add(Problem problem, List<RecoverySettings> members, String message, String advice) {
      if (!members.isEmpty()) {
        String names = String.join(", ", members.stream().map(RecoverySettings::name).toList());
        String subject = (members.size() == 1 ? "Member " : "Members ") + names;
        all.add(new Difference(problem, message.formatted(subject), advice + ", and restart the changed members."));
      }
    }
  }

  private static List<RecoverySettings> having(List<RecoverySettings> members, Predicate<RecoverySettings> condition) {
    return members.stream().filter(condition).toList();
  }

  /// The members that lack the most frequent value.
  private static List<RecoverySettings> minority(
      List<RecoverySettings> members, Function<RecoverySettings, Object> setting) {
    List<Object> values = members.stream().map(setting).toList();
    Optional<Object> usual = values.stream().max(Comparator.comparingInt(each -> Collections.frequency(values, each)));
    return having(members, member -> !usual.orElseThrow().equals(setting.apply(member)));
  }
}
