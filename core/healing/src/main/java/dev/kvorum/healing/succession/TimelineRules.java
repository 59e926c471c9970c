package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.env.GoDuration;
import dev.kvorum.env.GoQuote;
import dev.kvorum.member.bootstrap.BackupAccess.Timeline;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Compares a plan with all timelines in the store. Pure functions, which throw a refusal as an [EtcdException].
///
/// A member that was away can have missed a restore, and a member that is cut off can take a living majority for lost.
/// In both cases the store knows better.
record TimelineRules(ClusterCommand command, ClusterSurvey survey, BackupEvidence backup) {
  /// How late the segment of an idle cluster may be.
  private static final long IDLE_MARGIN_MILLIS = 5_000;

  private List<Timeline> all() {
    return backup.listing().timelines();
  }

  /// Those of the latest cluster that has any. A clone has the ID of its original, so the member's marker decides.
  List<Timeline> own() {
    for (long clusterId : Lineages.clusterIds(survey.lineage())) {
      List<Timeline> same = all().stream().filter(timeline -> timeline.clusterId() == clusterId).toList();
      if (!same.isEmpty()) {
        return same.stream().anyMatch(Timeline::isMarked) ? same.stream().filter(Timeline::isMarked).toList() : same;
      }
    }
    return List.of();
  }

  /// Those that would be evidence of a second living cluster if they grew.
  List<Timeline> mustBeSilent() {
    long serving = command.getKind() == Kind.RECOVER ? 0 : survey.lineage().getClusterId();
    List<Timeline> own = own();
    return all().stream()
        .filter(timeline -> !isIgnored(timeline) && !(timeline.clusterId() == serving && own.contains(timeline)))
        .toList();
  }

  private boolean isIgnored(Timeline timeline) {
    return command.getIgnoredTimelinesList().contains(timeline.name());
  }

  /// Those of clusters that began after this one, and may have replaced it. A clone that this cluster has outlived is
  /// none of them.
  List<Timeline> later() {
    List<Timeline> own = own();
    List<Long> ancestorIds = survey.lineage().getAncestorIdsList();
    return all().stream()
        .filter(timeline -> !own.contains(timeline) && !ancestorIds.contains(timeline.clusterId()))
        .filter(timeline -> own.isEmpty() ? isAheadOfSurvivors(timeline) : follows(timeline, own))
        .toList();
  }

  private boolean follows(Timeline timeline, List<Timeline> own) {
    return own.stream().anyMatch(earlier -> timeline.earlier().contains(earlier.name()))
        && (hasOwnAddress(timeline) || own.stream().allMatch(o -> o.writtenAtMillis() < timeline.writtenAtMillis()));
  }

  /// For a cluster without a timeline. A restore into an empty cluster is expected to be behind.
  private boolean isAheadOfSurvivors(Timeline timeline) {
    return command.getKind() == Kind.RECOVER
        && hasOwnAddress(timeline)
        && survey.related().stream().allMatch(state -> state.getRevision() < timeline.revision());
  }

  private boolean hasOwnAddress(Timeline timeline) {
    return survey.knownMachines().stream()
        .anyMatch(machine -> !Collections.disjoint(machine.getPeerUrlsList(), timeline.peerUrls()));
  }

  /// The clusters that the successor replaces although no member knows them, the latest first. Their members then stop
  /// when they return.
  List<Long> replacedClusterIds() {
    return later().stream()
        .filter(timeline -> hasOwnAddress(timeline) || timeline.name().equals(command.getHistory()))
        .sorted(Comparator.comparingInt((Timeline timeline) -> timeline.earlier().size()).reversed())
        .sorted(Comparator.comparing(timeline -> !timeline.name().equals(command.getHistory())))
        .map(Timeline::clusterId)
        .toList();
  }

  void requireNoContradiction() {
    for (String name : command.getIgnoredTimelinesList()) {
      if (all().stream().noneMatch(timeline -> timeline.name().equals(name))) {
        throw PlanRules.refusal("--ignore-timeline names " + GoQuote.of(name) + ", which the backup does not have");
      }
    }
    mustBeSilent().forEach(this::requireSilent);
    Timeline chosen = all().stream().filter(each -> each.name().equals(command.getHistory())).findFirst().orElse(null);
    for (Timeline timeline : later()) {
      boolean isSuperseded = chosen != null && (chosen.equals(timeline) || chosen.earlier().contains(timeline.name()));
      if (!isIgnored(timeline) && !isSuperseded) {
        throw PlanRules.refusal(
            "the backup has the later timeline " + timeline.name() + ", which ends at revision " + timeline.revision()
                + " and was written " + age(timeline) + " ago. "
                + (timeline.beganEmpty() ? "An empty cluster was founded" : "A cluster was restored or recovered")
                + " without the members that answer. Start its members if you can. Otherwise continue its data with"
                + " `etcdctl cluster " + (command.getKind() == Kind.RECOVER ? "recover" : "restore") + " --history "
                + timeline.name() + "`, or discard its writes with --ignore-timeline " + timeline.name());
      }
    }
  }

  private void requireSilent(Timeline timeline) {
    String override =
        ". If you are sure that its cluster is down or unrelated, add --ignore-timeline " + timeline.name();
    long silenceMillis = timeline.idleMillis() + IDLE_MARGIN_MILLIS;
    if (backup.grown().contains(timeline.name())) {
      throw PlanRules.refusal(
          "the timeline " + timeline.name() + " of the backup is still being written, so a cluster serves at "
              + (timeline.peerUrls().isEmpty() ? "another place" : String.join(", ", timeline.peerUrls()))
              + ". Mend the network, or stop that cluster" + override);
    } else if (command.getKind() == Kind.RECOVER
        && timeline.writtenAtMillis() > backup.leaderlessSinceMillis()
        && backup.nowMillis() - timeline.writtenAtMillis() < silenceMillis) {
      throw PlanRules.refusal(
          "the timeline " + timeline.name() + " of the backup was written " + age(timeline) + " ago, after "
              + survey.own().getName() + " had lost its leader. An idle majority may still serve. Try again when the"
              + " timeline has been silent for " + seconds(silenceMillis) + override);
    }
  }

  /// The timelines that the operator has overruled or has given up for another one. After the loss of all members, that
  /// is also the one with the highest revision, which is earlier than that of the empty cluster.
  List<String> warnings() {
    List<Timeline> later = later();
    boolean continuesLater =
        command.getKind() == Kind.RECOVER && later.stream().anyMatch(each -> each.name().equals(command.getHistory()));
    List<Timeline> givenUp = new ArrayList<>(later);
    givenUp.addAll(continuesLater ? own() : List.of());
    all().stream()
        .max(Comparator.comparingLong(Timeline::revision))
        .filter(timeline -> !own().contains(timeline) && timeline.revision() > survey.own().getRevision())
        .ifPresent(givenUp::add);
    return all().stream()
        .filter(timeline -> isIgnored(timeline) || givenUp.contains(timeline))
        .filter(timeline -> !timeline.name().equals(command.getHistory()))
        .map(
            timeline ->
                "The timeline " + timeline.name() + " is not continued. It ends at revision " + timeline.revision()
                    + ", and was written " + age(timeline) + " ago. Writes that only it has are lost.")
        .toList();
  }

  /// Such as `12s`.
  String age(Timeline timeline) {
    return seconds(Math.max(0, backup.nowMillis() - timeline.writtenAtMillis()));
  }

  private static String seconds(long millis) {
    return GoDuration.format(TimeUnit.SECONDS.toNanos(millis / 1_000));
  }
}
