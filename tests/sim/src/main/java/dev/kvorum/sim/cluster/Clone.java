package dev.kvorum.sim.cluster;

import dev.kvorum.backup.ship.BackupStatus;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.sim.world.SimClock;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// A member that starts on a copy of a running member's volume, in a network of its own. The judges of its cluster do
/// not know the log before the copy, so their findings mean nothing.
public final class Clone {
  /// What shows that the member is a clone.
  public enum Kind {
    /// `--force-new-cluster`. The other kinds get a quorum only if the original is the only voter.
    FORCED,
    OTHER_ADDRESS,
    /// The files have new creation times.
    COPIED_FILES
  }

  private final Cluster cluster;
  private final Node node;

  public Clone(Cluster original, Node source, Kind kind, SplittableRandom random) {
    cluster = new Cluster(original.scheduler(), random.split(), original.scenario());
    MemberConfig config = source.config().withCluster(options -> options.withForceNew(kind == Kind.FORCED));
    if (kind == Kind.OTHER_ADDRESS) {
      List<String> urls = Node.urls("clone");
      config =
          config.withAdvertised(urls, List.of("http://clone:2379"))
              .withCluster(options -> options.withInitial(Map.of(source.config().name(), urls)));
    }
    SimClock clock = new SimClock(original.scheduler(), 0, 1);
    node = new Node(cluster, random.split(), "clone", clock, source.address(), config, null);
    cluster.ledger().copied(source.id());
    SimDisk image = source.disk().copy();
    node.disk().become(image.copy());
    node.powerBack(Survival.EVERYTHING);
    if (kind == Kind.COPIED_FILES) {
      new Volume(cluster, node).restoreFiles(image);
    }
  }

  public Cluster cluster() {
    return cluster;
  }

  /// Starts the member, and advances the time until it has written to a backup.
  ///
  /// @return the ID of its history, or 0 if it has written none in time
  public int runUntilBackedUp(long timeoutNanos) {
    cluster.heal(List.of(node));
    cluster.scheduler().runUntil(() -> historyId() != 0, cluster.scheduler().now() + timeoutNanos);
    return historyId();
  }

  private int historyId() {
    BackupStatus status = node.backup();
    return status == null ? 0 : status.progress().getHistoryId();
  }

  public void end() {
    node.remove();
  }
}
