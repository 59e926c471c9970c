package dev.kvorum.node;

import dev.kvorum.env.Disk;
import dev.kvorum.env.Failpoints;
import dev.kvorum.env.Linux;
import dev.kvorum.env.Loops;
import dev.kvorum.env.MemoryDisk;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.World;
import dev.kvorum.member.bootstrap.FirstStart;
import dev.kvorum.member.call.MemoryBudget;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.node.call.CallTracer;
import dev.kvorum.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/// Starts a node that is a cluster of its own and keeps its files in memory. Its data is lost when it closes.
public final class InMemoryNode {
  /// The backend quota. The caller must stay below it, for example by compacting: the quota is checked against the last
  /// commit, and the node fails if quick, large writes take the database beyond [#MAP_BYTES].
  public static final long QUOTA_BYTES = 2 << 20;

  private static final long MAP_BYTES = 2 * QUOTA_BYTES;

  public static final long BUDGET_BYTES = 32 << 20;
  private static final WalOptions WAL = new WalOptions(1 << 20, 64 << 10, false);
  private static final int OLD_FILES_MAX = 1;

  private InMemoryNode() {}

  /// A disk for members whose configuration has been [#fitted].
  public static Disk newDisk() {
    return Linux.find().map(linux -> linux.warmUpDisk(MAP_BYTES)).orElseGet(MemoryDisk::new);
  }

  /// `config` with a quota and WAL files that are small enough for memory.
  public static MemberConfig fitted(MemberConfig config) {
    return config
        .withBackend(backend -> backend.withQuotaBytes(QUOTA_BYTES))
        .withLog(log -> log.withWal(WAL).withFilesMax(OLD_FILES_MAX, OLD_FILES_MAX));
  }

  /// The node has its own memory budget and metrics, so it does not affect those of other nodes.
  ///
  /// @param loops its workers also hash passwords
  /// @param onHalt see [NodeEnvironment]
  public static Node start(Loops loops, BiConsumer<String, Throwable> onHalt) throws IOException {
    MemberConfig member = fitted(MemberConfig.of("in-memory", Path.of("/in-memory")));
    World world = RealWorld.create(newDisk(), loops, Failpoints.NONE);
    NodeEnvironment environment =
        new NodeEnvironment(
            world, new MemoryBudget(BUDGET_BYTES), loops.workers(), new EtcdMetrics(), PeerLinks.toNobody(),
            CallTracer.NONE, onHalt);
    return Node.start(NodeSettings.of(member), environment, FirstStart.founding(member));
  }
}
