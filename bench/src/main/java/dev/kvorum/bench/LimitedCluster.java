package dev.kvorum.bench;

import dev.kvorum.rig.AnonymousPeak;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A cluster whose members have much less memory than data, and of which one follower is away until [#maintain].
final class LimitedCluster implements AutoCloseable {
  /// One key in so many should be put twice, so that the compaction has revisions to delete all over the file.
  static final int KEYS_PER_OVERWRITE = 10;

  private final Cluster cluster;
  private final Figures figures;
  private final List<AnonymousPeak> peaks = new ArrayList<>();
  private final long firstTerm;

  /// Starts the members, and stops a follower.
  LimitedCluster(Cluster cluster, int memoryMegabytes, Figures figures) throws IOException, InterruptedException {
    this.cluster = cluster;
    this.figures = figures;
    for (ServerProcess member : cluster.members()) {
      Ceiling ceiling = Ceiling.of((long) memoryMegabytes << 20, cluster.label() + "-" + member.port());
      member.limitMemory(ceiling);
      member.allowLargeStore();
      System.out.println("    " + ceiling.description());
    }
    cluster.start();
    cluster.follower().stop();
    firstTerm = leader().term();
    for (ServerProcess member : running()) {
      peaks.add(new AnonymousPeak(member.pid()));
    }
  }

  Maintenance leader() {
    return new Maintenance(cluster.leader());
  }

  List<ServerProcess> running() {
    return cluster.members().stream().filter(ServerProcess::isAlive).toList();
  }

  /// The cluster compacts, the leader defragments, and the follower returns.
  ///
  /// @param revision of the compaction
  /// @param idle the p99 of the writes without such work
  void maintain(long revision, TimedWrites writes, double idle) throws IOException, InterruptedException {
    figures.add("the leader's file", "MB", cluster.leader().dbBytes() / 1e6);
    writes.during(figures, cluster, "a compaction", idle, () -> leader().compact(revision));
    writes.during(figures, cluster, "a defragmentation", idle, leader()::defragment);
    writes.during(figures, cluster, "a follower's return", idle, this::bringBack);
  }

  private void bringBack() throws IOException, InterruptedException {
    ServerProcess follower = cluster.follower();
    follower.launch();
    peaks.add(new AnonymousPeak(follower.pid()));
    follower.awaitHealthy();
  }

  long elections() throws IOException {
    return leader().term() - firstTerm;
  }

  /// The most memory that any member has had, without mapped files.
  long anonymousPeakBytes() {
    return peaks.stream().mapToLong(AnonymousPeak::bytes).max().orElseThrow();
  }

  @Override
  public void close() {
    peaks.forEach(AnonymousPeak::close);
  }
}
