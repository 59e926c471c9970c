package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.BackupAccess.Listing;
import dev.kvorum.member.bootstrap.BackupAccess.Point;
import dev.kvorum.member.bootstrap.BackupAccess.Timeline;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Caller;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Gathers the [BackupEvidence] for a plan. Owned by the loop of [CommandService], and blocks.
final class BackupQueries {
  /// In election timeouts: how long the store may be silent. It may have been lost too.
  private static final int STORE_WAIT = 5;
  /// A timeline is watched for two intervals of the backup, but not longer than this.
  private static final long WATCH_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
  /// A timeline is not watched if its last segment is overdue by more than the clocks can differ.
  private static final long CLOCK_MARGIN_MILLIS = TimeUnit.MINUTES.toMillis(15);

  private final World world;
  private final StartupLinks links;
  private final BackupAccess store;
  private final long electionNanos;
  /// When each end of a timeline was first seen, so that a repeated command need not watch it again.
  private final Map<Long, Long> seenNanos = new HashMap<>();

  /// @param grown the names of the timelines that must be silent, and have grown
  private record Watched(Listing listing, List<String> grown) {}

  BackupQueries(World world, MemberConfig config, StartupLinks links, BackupAccess store) {
    this.world = world;
    this.links = links;
    this.store = store;
    this.electionNanos = config.raft().electionNanos();
  }

  /// @param leaderlessNanos for how long this member has seen no leader
  BackupEvidence gather(ClusterCommand command, ClusterSurvey survey, long leaderlessNanos, Caller caller)
      throws IOException {
    long leaderlessSinceMillis =
        world.clock().wallMillis() - TimeUnit.NANOSECONDS.toMillis(leaderlessNanos - watchNanos());
    try {
      Watched watched = watch(command, survey);
      Optional<Point> point = findPoint(command, Lineages.clusterIds(survey.lineage()), caller);
      return new BackupEvidence(
          point.orElse(null), watched.listing(), watched.grown(), world.clock().wallMillis(), leaderlessSinceMillis);
    } catch (IOException e) {
      if (new PlanRules(command, survey).needsBackup()) {
        throw e;
      }
      throw PlanRules.notNow(
          "the backup may hold later writes, but cannot be read: " + FailureReason.sentence(e) + ". Repair that, or add"
              + " --ignore-backup");
    }
  }

  private Optional<Point> findPoint(ClusterCommand command, List<Long> clusterIds, Caller caller) throws IOException {
    if (command.getKind() == Kind.RECOVER) {
      return read(progress -> Optional.ofNullable(store.end(command, clusterIds)));
    }
    return command.getSnapshotBytes() > 0
        ? Optional.empty()
        : Optional.of(read(progress -> store.find(command, clusterIds), work -> caller.hasEnded()));
  }

  private long watchNanos() {
    return Math.min(2 * store.intervalNanos(), WATCH_NANOS_MAX) + electionNanos;
  }

  /// Lists the store until a timeline grows that must be silent, or all these have been silent for long enough.
  private Watched watch(ClusterCommand command, ClusterSurvey survey) throws IOException {
    Listing first = read(store::list);
    Set<Long> firstEnds = first.timelines().stream().map(Timeline::endId).collect(Collectors.toSet());
    seenNanos.keySet().retainAll(firstEnds);
    for (Listing listing = first; ; listing = read(store::list)) {
      long nowNanos = world.clock().nanos();
      long nowMillis = world.clock().wallMillis();
      listing.timelines().forEach(timeline -> seenNanos.putIfAbsent(timeline.endId(), nowNanos));
      List<Timeline> watched = new TimelineRules(command, survey, BackupEvidence.of(listing)).mustBeSilent();
      List<String> grown =
          watched.stream().filter(timeline -> !firstEnds.contains(timeline.endId())).map(Timeline::name).toList();
      long leftNanos =
          watched.stream()
              .filter(timeline -> nowMillis - timeline.writtenAtMillis() < timeline.idleMillis() + CLOCK_MARGIN_MILLIS)
              .mapToLong(timeline -> seenNanos.getOrDefault(timeline.endId(), nowNanos) + watchNanos() - nowNanos)
              .reduce(0, Math::max);
      if (!grown.isEmpty() || leftNanos == 0) {
        return new Watched(listing, grown);
      }
      links.pause(Math.min(leftNanos, watchNanos() / 3));
    }
  }

  private <T> T read(Background.Work<T> query) throws IOException {
    return read(query, work -> work.silentNanos() >= STORE_WAIT * electionNanos);
  }

  private <T> T read(Background.Work<T> query, Predicate<Background<T>> givesUp) throws IOException {
    Background<T> work = new Background<>(world, "backup-read", query);
    boolean hasEnded = false;
    while (!hasEnded && !givesUp.test(work)) {
      hasEnded = work.await(links, electionNanos);
    }
    work.abandon();
    return work.result();
  }
}
