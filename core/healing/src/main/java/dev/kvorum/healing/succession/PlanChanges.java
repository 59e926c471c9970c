package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.clusterpb.PlanSummary;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.state.StateInventory;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.auth.AuthView;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Compares the cluster before and after a restore or a recovery. A pure function.
///
/// @param rights the present users
/// @param data what the plan installs. Null if that is the log of its founder, or has not been read
record PlanChanges(Plan plan, ClusterSurvey survey, AuthView rights, @Nullable StateInventory data) {
  private static final int NAMES_MAX = 5;
  private static final String UNKNOWN = "unknown";

  void addTo(PlanSummary.Builder summary) {
    MemberState now = Objects.requireNonNullElse(survey.at(plan.getFounderUrlsList()), survey.own());
    add(summary, "revision", now.getRevision() + "", plan.getResult().getRevision() + " or more");
    if (data != null) {
      compareWith(data, now, summary);
    } else {
      boolean isSame = !StagedData.isNeeded(plan);
      String logged = "the same, with the rest of the log";
      add(summary, "keys", count(now, now.getKeys()), isSame ? logged : UNKNOWN);
      add(summary, "leases", count(now, now.getLeases()), isSame ? logged : UNKNOWN);
      add(summary, "users", users(rights), isSame ? users(rights) : UNKNOWN);
      add(summary, "authentication", onOrOff(rights), isSame ? onOrOff(rights) : UNKNOWN);
      if (!isSame) {
        summary.addWarnings(
            "The data has not been read for this plan. If " + now.getName() + " lacks the memory for a second set of"
                + " keys, it stops serving before it verifies the data.");
      }
    }
    addAlarms(now, summary);
    add(summary, "backup", backupOf(survey.machines()), backupOf(plan.getResult().getMachinesList()));
  }

  private void compareWith(StateInventory next, MemberState now, PlanSummary.Builder summary) {
    boolean revokes = plan.getResult().getCommand().getRevokesLeases();
    if (plan.getResult().getCommand().getSnapshotBytes() > 0) {
      summary.setSource(summary.getSource() + " at revision " + next.keys().revision());
    }
    long leasedKeys = next.keys().leasedKeys();
    add(summary, "keys", count(now, now.getKeys()), next.keys().keys() - (revokes ? leasedKeys : 0) + "");
    add(summary, "leases", count(now, now.getLeases()), revokes ? "0" : next.leases() + "");
    add(summary, "users", users(rights), users(next.auth()));
    add(summary, "authentication", onOrOff(rights), onOrOff(next.auth()));
    String leases = next.leases() + (next.leases() == 1 ? " lease" : " leases") + " with " + leasedKeys
        + (leasedKeys == 1 ? " key" : " keys");
    if (next.leases() > 0 && plan.getResult().getCommand().getKind() == Kind.RESTORE) {
      summary.addWarnings(
          revokes
              ? "The restore revokes " + leases + "."
              : "The restore brings back " + leases + ". A released lock can then return, and a lock can have two"
                  + " holders. --revoke-leases removes these leases and keys.");
    }
    List<String> changed =
        rights.userNames().stream().filter(name -> !Objects.equals(rights.user(name), next.auth().user(name))).toList();
    if (!changed.isEmpty()) {
      summary.addWarnings("These users are removed, or get another password or other roles: " + list(changed) + ".");
    }
    if (rights.isEnabled() && !next.auth().isEnabled()) {
      summary.addWarnings("Authentication is off afterwards, so every client can read and change all keys.");
    }
    if (survey.reached().stream().anyMatch(member -> Capacity.exceedsQuota(plan.getDatabaseBytes(), member))) {
      summary.addWarnings("The database exceeds --quota-backend-bytes until it is defragmented.");
    }
  }

  private void addAlarms(MemberState source, PlanSummary.Builder summary) {
    List<String> alarms =
        source.getAlarmsList().stream().map(alarm -> new AlarmType(alarm.getType()).toString()).distinct().toList();
    add(summary, "alarms", alarms.isEmpty() ? "none" : list(alarms), "none");
    boolean isSourceCorrupt =
        source.getAlarmsList().stream()
            .filter(alarm -> alarm.getType() == AlarmType.CORRUPT.number())
            .anyMatch(alarm -> alarm.getMemberId() == source.getMemberId());
    if (isSourceCorrupt && !StagedData.isNeeded(plan)) {
      summary.addWarnings(
          "A CORRUPT alarm names " + source.getName() + ", whose data is continued. Restore a backup afterwards.");
    }
  }

  private static String backupOf(List<Machine> machines) {
    List<Machine> voters = machines.stream().filter(Machine::getIsVoter).filter(Machine::hasSettings).toList();
    List<String> writers =
        voters.stream().filter(voter -> voter.getSettings().getBackupUrlHash() != 0).map(Machine::getName).toList();
    if (writers.isEmpty()) {
      return voters.isEmpty() ? UNKNOWN : "off";
    }
    return writers.size() == voters.size() ? "on" : "only while one of these leads: " + list(writers);
  }

  /// Kvorum 1.0 tells no counts.
  private static String count(MemberState member, long count) {
    return member.hasSettings() ? count + "" : UNKNOWN;
  }

  private static String users(AuthView view) {
    return view.userNames().isEmpty() ? "none" : list(List.copyOf(view.userNames()));
  }

  private static String onOrOff(AuthView view) {
    return view.isEnabled() ? "on" : "off";
  }

  private static String list(List<String> names) {
    String first = String.join(", ", names.subList(0, Math.min(NAMES_MAX, names.size())));
    return names.size() <= NAMES_MAX ? first : first + " and " + (names.size() - NAMES_MAX) + " more";
  }

  private static void add(PlanSummary.Builder summary, String subject, String now, String afterwards) {
    summary.addChangesBuilder().setSubject(subject).setNow(now).setAfterwards(afterwards);
  }
}
