package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.clusterpb.PlanSummary;
import dev.kvorum.api.doctor.RecoverySettings;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.FailureReason;
import dev.kvorum.healing.join.Roles;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.peer.PeerSettings;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Puts a plan into words for the operator. A pure function.
record PlanText(Plan plan, ClusterSurvey survey, BackupEvidence evidence) {
  PlanSummary.Builder summary() {
    PlanSummary.Builder summary =
        PlanSummary.newBuilder()
            .setCluster(
                MemberIds.toHex(survey.lineage().getClusterId()) + ", as seen by " + survey.own().getName() + " at "
                    + String.join(",", survey.own().getPeerUrlsList()));
    for (Machine now : survey.machines()) {
      Machine next = Roles.machineAt(plan.getResult(), now.getPeerUrlsList());
      if (next != null) {
        summary.addMembersBuilder()
            .setName(now.getName())
            .setRole(roleOf(now))
            .setState(stateOf(now))
            .setNextRole(roleOf(next) + (now.getTakesPart() ? "" : ", if it returns"));
      }
    }
    if (voters().size() % 2 == 0) {
      summary.addWarnings("Afterwards " + voters().size() + " voters run. An odd number is better.");
    } else if (voters().size() == 1 && summary.getMembersCount() > 1) {
      summary.addWarnings("Afterwards only one voter runs, and its failure stops the cluster.");
    }
    summary.addAllWarnings(settingsWarnings());
    return plan.getResult().getCommand().getKind() == Kind.SWITCHOVER ? switchover(summary) : founding(summary);
  }

  /// What `doctor` reports beforehand, with the last known settings of the members that do not answer.
  private List<String> settingsWarnings() {
    List<RecoverySettings> known =
        plan.getResult().getMachinesList().stream()
            .filter(Machine::hasSettings)
            .map(machine -> PeerSettings.decode(machine.getName(), !machine.getIsVoter(), machine.getSettings()))
            .toList();
    List<String> warnings = new ArrayList<>();
    RecoverySettings.differences(known).forEach(each -> warnings.add(each.message() + " " + each.advice()));
    List<String> unknown = names(machine -> !machine.getTakesPart() && !machine.hasSettings());
    if (!unknown.isEmpty()) {
      warnings.add(
          "The settings of these members are unknown: " + String.join(", ", unknown) + ". They join only with"
              + " --self-heal, --cluster-commands and the same --initial-cluster-token. Without these, Kvorum 1.0 and"
              + " etcd go on serving their old data, so keep them stopped.");
    }
    return warnings;
  }

  /// What the operator is told who repeats the command of an unfinished plan.
  static String ofRepetition(Plan plan, ClusterSurvey survey) {
    Instant planned = Instant.ofEpochMilli(plan.getResult().getPlannedAtMillis()).truncatedTo(ChronoUnit.SECONDS);
    boolean lacksFounder = plan.getFounderUrlsCount() > 0 && survey.at(plan.getFounderUrlsList()) == null;
    return "this " + Lineages.nameOf(plan.getResult().getCommand()) + " has begun earlier, by the plan of " + planned
        + ", and is not carried out a second time. "
        + (lacksFounder
            ? "Its founder does not answer. " + PlanRules.lostFounderAdvice(Lineages.founderName(plan))
            : "Once --yes has shown its end, the same command begins a new one");
  }

  static String ofFailedPreparation(Plan plan, String member, Exception failure) {
    String reason =
        switch (failure) {
          case IOException io -> FailureReason.sentence(io);
          case EtcdException refusal -> refusal.text();
          default -> failure.toString();
        };
    String advice = plan.hasBackupEnd() ? ". With --ignore-backup, the best log is continued" : "";
    return member + " cannot prepare the data: " + reason + advice;
  }

  private static String roleOf(Machine machine) {
    return machine.getIsVoter() ? "voter" : "replica";
  }

  private String stateOf(Machine machine) {
    MemberState state = survey.at(machine.getPeerUrlsList());
    MemberState answer = survey.replies().at(machine.getPeerUrlsList());
    if (state == null && answer != null) {
      return survey.related().contains(answer) ? "cannot take part" : "belongs to another cluster";
    } else if (state == null) {
      return "does not answer";
    } else if (state.getIsDamaged() || state.getLog().getLastIndex() == 0) {
      return state.getIsDamaged() ? "damaged" : "no usable data";
    }
    return "revision " + state.getRevision() + ", log to entry " + state.getLog().getLastIndex()
        + (state.getClusterId() == survey.lineage().getClusterId() ? "" : ", of a replaced cluster");
  }

  private List<String> names(Predicate<Machine> which) {
    return plan.getResult().getMachinesList().stream().filter(which).map(Machine::getName).toList();
  }

  private List<String> voters() {
    return names(machine -> machine.getTakesPart() && machine.getIsVoter());
  }

  private PlanSummary.Builder switchover(PlanSummary.Builder summary) {
    String replicas = String.join(", ", names(machine -> machine.getTakesPart() && !machine.getIsVoter()));
    return summary.setRevision("continues from " + survey.own().getRevision())
        .setLoss("none")
        .addSteps("The new voters are promoted: " + String.join(", ", voters()) + ".")
        .addSteps("One of them takes over as the leader.")
        .addSteps("One at a time, the old voters set their data aside and join again.")
        .addSteps("The read replicas are then: " + replicas + ".");
  }

  private PlanSummary.Builder founding(PlanSummary.Builder summary) {
    String founder = Lineages.founderName(plan);
    String absent = String.join(", ", names(machine -> !machine.getTakesPart()));
    ClusterCommand command = plan.getResult().getCommand();
    new PlanRules(command, survey).heldPlans().stream()
        .map(held -> "The unfinished " + Lineages.nameOf(held.getResult().getCommand()) + " is given up.")
        .distinct()
        .forEach(summary::addWarnings);
    BackupAccess.Point backup = evidence.point();
    TimelineRules timelines = new TimelineRules(command, survey, evidence);
    summary.addAllWarnings(timelines.warnings());
    if (command.getIgnoresBackup()) {
      summary.addWarnings("The backup was not read. It may hold later writes.");
    }
    if (evidence.listing().timelines().isEmpty() && command.getBumpRevision() == 0) {
      summary.addWarnings(
          "No backup has confirmed the highest revision. If a cluster that these members do not know was restored or"
              + " recovered before, add --bump-revision with more than its revision, or its watches miss changes.");
    }
    if (command.getKind() == Kind.RESTORE) {
      String snapshot = "a snapshot of " + ByteSize.text(command.getSnapshotBytes());
      summary.setSource(backup == null ? snapshot : backupText(backup))
          .setLoss(
              "all changes after " + (backup == null ? "the snapshot" : "that moment") + "; the cluster is at revision "
                  + survey.own().getRevision() + " now");
    } else {
      String log = "the log of " + founder + (backup == null ? "" : "; the backup ends at " + endText(backup));
      summary.setSource(backup != null && plan.hasBackupEnd() ? backupText(backup) : log)
          .setLoss("writes that have reached only " + (absent.isEmpty() ? "members without usable data" : absent));
      if (!absent.isEmpty()) {
        summary.addWarnings(
            "Make sure that these members are down: " + absent + ". A majority that is only cut off goes on serving"
                + " until it reaches the recovered cluster, and its writes are then set aside.");
      }
    }
    return summary.setRevision("rises to " + plan.getResult().getRevision() + " or more, and all before is compacted")
        .addSteps(founder + " prepares and verifies the data.")
        .addSteps("These members stop serving: " + String.join(", ", names(Machine::getTakesPart)) + ".")
        .addSteps(founder + " sets its data aside, and serves under a new cluster ID.")
        .addSteps("Any other member sets its data aside and joins it.");
  }

  private String endText(BackupAccess.Point end) {
    TimelineRules rules = new TimelineRules(plan.getResult().getCommand(), survey, evidence);
    return evidence.listing().timelines().stream()
        .filter(timeline -> timeline.name().equals(end.history()))
        .map(timeline -> "revision " + end.revision() + ", and was last written " + rules.age(timeline) + " ago")
        .findFirst()
        .orElse("revision " + end.revision());
  }

  private String backupText(BackupAccess.Point point) {
    long millis = plan.getResult().getCommand().getTimeMillis();
    long revision = plan.getResult().getCommand().getRevision();
    String moment =
        millis != 0
            ? Instant.ofEpochMilli(millis) + " (revision " + point.revision() + " or just before)"
            : revision != 0 ? "revision " + revision : "revision " + point.revision() + " (" + point.time() + ")";
    return "the backup " + point.history() + " at " + moment;
  }
}
